// One budget says how many tests run at a time. The runner spends it on files, and a suite gets only its file's share.
import { availableParallelism } from 'node:os'

/** Two for each core, because a test with real processes waits for timers about half of the time. */
export const budget = Number(process.env['TESTS_AT_ONCE'] ?? 2 * availableParallelism())

/** The `concurrency` of a suite whose tests are independent. It is above 1 if the run has fewer files than the budget. */
export const concurrency = Number(process.env['TESTS_IN_FILE'] ?? 1)

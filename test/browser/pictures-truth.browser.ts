import { test } from 'node:test'
import { isThorough } from '../support/thorough.ts'
import { holdAgainstTruth } from './pictures-truth.ts'

const STEPS = isThorough ? 200 : 40

test(`after ${STEPS} seeded changes and faults, the tiles and the cards agree with the participants`, async (t) => {
  t.diagnostic(await holdAgainstTruth(Number(process.env['SEED'] ?? 1), STEPS))
})

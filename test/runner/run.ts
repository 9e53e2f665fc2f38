// Runs test files within the budget. It prints a line for each file when it ends, then what was skipped or failed.
import { chromiumOrInstall } from '../browser/chromium.ts'
import { buildPages } from '../browser/pages.ts'
import { removeFolder } from '../support/leftovers.ts'
import { budget } from './budget.ts'
import { describeFailure, failedFiles, folderOf, keepFailure, notePass } from './failures.ts'
import { chosenFiles, isSimulation, type TestFile, TIERS, type Tier } from './files.ts'
import type { Report } from './reporter.ts'
import { isFailure, type Outcome, runFile } from './run-file.ts'

const OPTIONS = [...TIERS, 'failed'].map((name) => `--${name}`)
/** A file that hangs must end the run with its name. */
const TIMEOUT_MINUTES = { quick: 10, slow: 10, long: 60, browser: 30, compose: 20, swarm: 60 }

/** Resolves with the exit code. */
export async function runTests(
  options: readonly string[],
  words: readonly string[],
): Promise<number> {
  const unknown = options.find((option) => !OPTIONS.includes(option))
  if (unknown !== undefined) return refuse(`${unknown} is none of ${OPTIONS.join(', ')}`)
  if (!Number.isInteger(budget) || budget < 1)
    return refuse('TESTS_AT_ONCE must be a whole number above 0')
  const tier = TIERS.find((each) => options.includes(`--${each}`)) ?? 'quick'
  const isRepeat = options.includes('--failed')
  if (isRepeat && words.length > 0) return refuse('--failed takes no words')
  const files = isRepeat ? failedFiles() : chosenFiles(tier, words)
  if (files.length === 0) {
    if (!isRepeat) return refuse(`no test matches ${words.join(' ')}`)
    console.log('No failed file is left to run again.')
    return 0
  }
  if (has(files, 'browser')) {
    process.env['CHROMIUM'] = chromiumOrInstall()
    buildPages()
  }
  const outcomes = await runAll(files)
  printSummary(outcomes)
  if (outcomes.some(hasFailed)) return 1
  const left = isRepeat ? failedFiles().map(folderOf) : []
  if (left.length > 0)
    return refuse(
      `A test that had failed was skipped, so it still counts as failed. To forget it, delete ${left.join(' and ')}`,
    )
  const isEmpty = tier === 'browser' && count(outcomes, 'passed') === 0
  return isEmpty ? refuse('no browser test was executed') : 0
}

function filesAtOnce(files: readonly TestFile[]): number {
  if (has(files, 'compose') || has(files, 'swarm')) return 1 // they use the same ports
  // A browser needs as much CPU time as its cluster.
  return Math.min(files.length, has(files, 'browser') ? Math.ceil(budget / 2) : budget)
}

async function runAll(files: readonly TestFile[]): Promise<Outcome[]> {
  const workers = filesAtOnce(files)
  const concurrency = Math.floor(budget / workers)
  // Both are taken from the end. The longest files are in test/, and must not begin last.
  const simulations = files.filter(isSimulation)
  const others = files.filter((file) => !isSimulation(file))
  const outcomes: Outcome[] = []
  const work = async (first: TestFile[], second: TestFile[]): Promise<void> => {
    for (;;) {
      const file = first.pop() ?? second.pop()
      if (file === undefined) return
      // A simulation gets only the CPU time that the other files leave.
      const timeoutMs = TIMEOUT_MINUTES[file.tier] * 60_000 * (isSimulation(file) ? workers : 1)
      const outcome = await runFile(file, { concurrency, timeoutMs })
      outcomes.push(outcome)
      record(outcome, `${outcomes.length}/${files.length}`)
    }
  }
  process.setMaxListeners(process.getMaxListeners() + workers)
  // One worker in four prefers simulations, so that they use the time in which the other tests wait.
  await Promise.all(
    Array.from({ length: workers }, (_, at) =>
      at % 4 === 3 ? work(simulations, others) : work(others, simulations),
    ),
  )
  return outcomes
}

function record(outcome: Outcome, progress: string): void {
  const { file, seconds, evidence } = outcome
  const mark = hasFailed(outcome) ? '✖' : '✔'
  console.log(`${progress.padStart(8)} ${seconds.toFixed(1).padStart(6)} s  ${mark} ${file.path}`)
  if (hasFailed(outcome)) return keepFailure(outcome)
  notePass(outcome)
  removeFolder(evidence)
}

function printSummary(outcomes: readonly Outcome[]): void {
  for (const outcome of outcomes) {
    for (const { kind, name, text } of outcome.reports) {
      if (kind === 'note' && !hasFailed(outcome)) console.log(`ℹ ${text}`)
      if (kind === 'skipped') console.log(`﹣ ${outcome.file.path}: ${name} # ${text}`)
    }
  }
  const failed = outcomes.filter(hasFailed)
  for (const each of failed) console.log(`\n${each.file.path}\n${describeFailure(each)}`)
  const kinds = ['passed', 'failed', 'skipped'] as const
  console.log(`\n${kinds.map((kind) => `${count(outcomes, kind)} ${kind}`).join(', ')}`)
  if (failed.length === 0) return
  console.log('\nnpm test -- --failed runs these files again. Their logs are kept; begin with:')
  for (const { file } of failed) console.log(`  ${folderOf(file)}/FAILURE.txt`)
}

function has(files: readonly TestFile[], tier: Tier): boolean {
  return files.some((file) => file.tier === tier)
}

function hasFailed({ reports }: Outcome): boolean {
  return reports.some(isFailure)
}

function count(outcomes: readonly Outcome[], wanted: Report['kind']): number {
  return outcomes.flatMap(({ reports }) => reports).filter(({ kind }) => kind === wanted).length
}

function refuse(why: string): number {
  console.error(why)
  return 1
}

// A file that fails gets a folder in test-failures. The folder stays until that file fails again, because a rare failure
// must still be explained after the next run has passed.
import {
  cpSync,
  existsSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { availableParallelism, loadavg } from 'node:os'
import { join } from 'node:path'
import { timeOfDay, timeOfEvidence } from '../support/evidence.ts'
import { allFiles, commandOf, ROOT, type TestFile } from './files.ts'
import type { Report } from './reporter.ts'
import { isFailure, OUTPUT, type Outcome } from './run-file.ts'

/** Holds the settings and the failed tests of a run, until those tests pass with those settings. */
const PENDING = 'pending.json'
const LAST_LINES = 40
/** The times of files are coarser than those of reports. */
const SLACK_MS = 50

interface FailedTest {
  readonly name: string
  /** How many other tests of this name the failed run skipped. */
  readonly namesakes: number
}

export function folderOf({ path }: TestFile): string {
  return `test-failures/${path.replaceAll('/', '_').replace(/\.ts$/, '')}`
}

/** The files that have not passed since they failed, with the settings of that failure. */
export function failedFiles(): TestFile[] {
  return allFiles()
    .filter((file) => existsSync(pendingOf(file)))
    .map((file) => ({ ...file, settings: readPending(file).settings }))
}

/** Forgets the failure of a file that has passed, unless this run had other settings or skipped what had failed. */
export function notePass({ file, reports }: Outcome): void {
  if (!existsSync(pendingOf(file))) return
  const settings = Object.entries(readPending(file).settings)
  if (settings.some(([name, value]) => file.settings[name] !== value)) return
  const hasRun = reports.some(({ kind }) => kind === 'passed')
  if (hasRun && skippedFailures(file, reports).length === 0) rmSync(pendingOf(file))
}

/** The tests of the file's last failure that this run has skipped. */
function skippedFailures(file: TestFile, reports: readonly Report[]): FailedTest[] {
  if (!existsSync(pendingOf(file))) return []
  return readPending(file).tests.filter(
    ({ name, namesakes }) => countSkipped(name, reports) > namesakes,
  )
}

/** The tests and suites that have failed or have not ended. */
function failedTests(reports: readonly Report[]): FailedTest[] {
  const ended = new Set(reports.filter(({ kind }) => kind !== 'began').map(({ name }) => name))
  return reports
    .filter(({ kind, name }) => kind === 'failed' || kind === 'failedSuite' || !ended.has(name))
    .map(({ name }) => ({ name, namesakes: countSkipped(name, reports) }))
}

function countSkipped(name: string, reports: readonly Report[]): number {
  return reports.filter((report) => report.kind === 'skipped' && report.name === name).length
}

export function keepFailure(outcome: Outcome): void {
  const { file, reports, evidence } = outcome
  const folder = join(ROOT, folderOf(file))
  const load = `${availableParallelism()} cores, load ${loadavg()[0]?.toFixed(1)}`
  const paragraphs = [
    `${new Date().toISOString()}, Node.js ${process.version} on ${process.platform}, ${load}`,
    `To repeat it: ${commandOf(file)}`,
    describeFailure(outcome),
    ...reports.filter(isFailure).map((failure) => evidenceOf(failure, outcome)),
  ]
  const tests = [...skippedFailures(file, reports), ...failedTests(reports)]
  rmSync(folder, { recursive: true, force: true })
  cpSync(evidence, folder, { recursive: true })
  writeFileSync(join(folder, 'FAILURE.txt'), `${paragraphs.join('\n\n')}\n`)
  writeFileSync(pendingOf(file), JSON.stringify({ ...file.settings, tests }))
}

/** The errors, and the end of what the file has printed. */
export function describeFailure({ reports, evidence }: Outcome): string {
  const errors = reports.filter(isFailure).map(({ name, text }) => `✖ ${name}\n${indented(text)}`)
  const notes = reports.filter(({ kind }) => kind === 'note').map(({ text }) => `ℹ ${text}`)
  const printed = readFileSync(join(evidence, OUTPUT), 'utf8')
    .replace(/^▶.*\n/gm, '')
    .trim()
  const last = printed.split('\n').slice(-LAST_LINES).join('\n')
  const output = last === '' ? [] : [`The end of ${OUTPUT}:\n${indented(last)}`]
  return [...errors, ...notes, ...output].join('\n\n')
}

/** Names the logs and traces that were open while this test ran. */
function evidenceOf({ name, time: end }: Report, { reports, evidence, seconds }: Outcome): string {
  const began = reports.findLast((it) => it.kind === 'began' && it.name === name && it.time <= end)
  const start = began?.time ?? end - seconds * 1000
  const files = readdirSync(evidence).filter(
    (each) =>
      timeOfEvidence(each) <= end && statSync(join(evidence, each)).mtimeMs >= start - SLACK_MS,
  )
  const ran = `"${name}" ran from ${timeOfDay(start)} to ${timeOfDay(end)} UTC.`
  return files.length === 0 ? ran : `${ran} Of that time:\n${indented(files.sort().join('\n'))}`
}

function pendingOf(file: TestFile): string {
  return join(ROOT, folderOf(file), PENDING)
}

function readPending(file: TestFile): { settings: TestFile['settings']; tests: FailedTest[] } {
  const { tests = [], ...settings } = JSON.parse(readFileSync(pendingOf(file), 'utf8'))
  return { settings, tests }
}

function indented(text: string): string {
  return text.replace(/^(?=.)/gm, '  ')
}

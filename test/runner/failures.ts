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
import { timeOfDay, timeOfEvidence } from '../evidence.ts'
import { allFiles, commandOf, ROOT, type TestFile } from './files.ts'
import type { Report } from './reporter.ts'
import { isFailure, OUTPUT, type Outcome } from './run-file.ts'

/** Holds the settings of the failed run, until the file passes with them. */
const PENDING = 'pending.json'
const LAST_LINES = 40
/** The times of files are coarser than those of reports. */
const SLACK_MS = 50

export function folderOf({ path }: TestFile): string {
  return `test-failures/${path.replaceAll('/', '_').replace(/\.ts$/, '')}`
}

/** The files that have not passed since they failed, with the settings of that failure. */
export function failedFiles(): TestFile[] {
  return allFiles()
    .filter((file) => existsSync(pendingOf(file)))
    .map((file) => ({ ...file, settings: settingsOfFailure(file) }))
}

export function notePass(file: TestFile): void {
  if (!existsSync(pendingOf(file))) return
  const settings = Object.entries(settingsOfFailure(file))
  if (settings.every(([name, value]) => file.settings[name] === value)) rmSync(pendingOf(file))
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
  rmSync(folder, { recursive: true, force: true })
  cpSync(evidence, folder, { recursive: true })
  writeFileSync(join(folder, 'FAILURE.txt'), `${paragraphs.join('\n\n')}\n`)
  writeFileSync(pendingOf(file), JSON.stringify(file.settings))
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

function settingsOfFailure(file: TestFile): TestFile['settings'] {
  return JSON.parse(readFileSync(pendingOf(file), 'utf8'))
}

function indented(text: string): string {
  return text.replace(/^(?=.)/gm, '  ')
}

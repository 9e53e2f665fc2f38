import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, openSync, readFileSync, writeFileSync } from 'node:fs'
import { constants, getPriority, setPriority } from 'node:os'
import { join } from 'node:path'
import { temporaryFolder } from '../support/leftovers.ts'
import { compiledOf, isSimulation, ROOT, type TestFile } from './files.ts'
import { REPORTS, type Report } from './reporter.ts'

export const OUTPUT = 'output.txt'
/** After SIGTERM, a test ends its processes and removes its folders. */
const GRACE_MS = 10_000

export interface Outcome {
  readonly file: TestFile
  readonly reports: readonly Report[]
  readonly seconds: number
  /** A temporary folder with what the file has printed and kept. */
  readonly evidence: string
}

export interface RunOptions {
  /** Its share of the budget. */
  readonly concurrency: number
  readonly timeoutMs: number
}

/** Runs a test file in a process of its own. If that crashes, hangs or ends early, a report of a failure says so. */
export async function runFile(file: TestFile, options: RunOptions): Promise<Outcome> {
  const evidence = temporaryFolder('evidence-')
  const began = performance.now()
  writeFileSync(join(evidence, REPORTS), '')
  const trouble = await runProcess(file, evidence, options)
  const lines = readFileSync(join(evidence, REPORTS), 'utf8').split('\n').slice(0, -1)
  const reports = lines.map((line): Report => JSON.parse(line))
  const ended = new Set(reports.filter(({ kind }) => kind !== 'began').map(({ name }) => name))
  const open = reports.map(({ name }) => name).filter((name) => !ended.has(name))
  const isFinished = reports.some(({ kind }) => kind === 'finished')
  if (!isFinished || (trouble !== null && !reports.some(isFailure))) {
    const text = [
      `The process ${trouble ?? 'ended early'}.`,
      ...open.map((name) => `Not finished: ${name}`),
    ].join('\n')
    reports.push({ kind: 'failed', name: open.at(-1) ?? file.path, text, time: Date.now() })
  }
  return { file, reports, seconds: (performance.now() - began) / 1000, evidence }
}

export function isFailure({ kind }: Report): boolean {
  return kind === 'failed'
}

/** Resolves with what went wrong, or with null. */
async function runProcess(
  file: TestFile,
  evidence: string,
  { concurrency, timeoutMs }: RunOptions,
): Promise<string | null> {
  const words = [
    '--enable-source-maps',
    `--test-reporter=${new URL('reporter.js', import.meta.url)}`,
    // If a cluster does not start, its test may leave a browser open.
    ...(file.tier === 'browser' ? ['--test-force-exit'] : []),
    join(ROOT, compiledOf(file)),
  ]
  const own = {
    TEST_EVIDENCE: evidence,
    TESTS_IN_FILE: `${concurrency}`,
    // Tells node:test that a runner has started it. Otherwise Node.js 24 obeys `only`, and leaves out the other tests in silence.
    NODE_TEST_CONTEXT: 'votelab',
  }
  const output = openSync(join(evidence, OUTPUT), 'a')
  const child = spawn(process.execPath, words, {
    cwd: ROOT,
    env: { ...process.env, ...file.settings, ...own },
    stdio: ['ignore', output, output],
    timeout: timeoutMs + GRACE_MS,
    killSignal: 'SIGKILL',
  })
  closeSync(output)
  if (isSimulation(file) && child.pid !== undefined)
    setPriority(child.pid, Math.max(getPriority(), constants.priority.PRIORITY_BELOW_NORMAL))
  const stop = () => child.kill()
  const deadline = setTimeout(stop, timeoutMs)
  process.prependListener('exit', stop)
  const [code, signal] = await once(child, 'exit')
  process.off('exit', stop)
  clearTimeout(deadline)
  if (child.killed) return `did not end within ${timeoutMs / 1000} s`
  return code === 0 ? null : `ended with ${code ?? signal}`
}

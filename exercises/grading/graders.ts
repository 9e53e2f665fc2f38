// Each file is checked in a process of its own, so that none can stop or change the check of another.
import { fork } from 'node:child_process'
import { availableParallelism } from 'node:os'
import { type Grade, type Job, UNGRADED } from './grade.ts'

const AT_ONCE = Math.min(4, availableParallelism())
const HEAP_MB = 1024
/** For what no loop shows, such as a regular expression that never ends. The effort multiplies it. */
const STAGE_SECONDS = 120

/** `program` takes a job as its argument, and sends its grades. The promises are in the order of the jobs, and never reject. */
export function gradeAll(program: string, jobs: readonly Job[]): readonly Promise<Grade>[] {
  const ending = new AbortController()
  process.once('exit', () => ending.abort()).once('SIGTERM', () => process.exit(2))
  const waiting: (() => Promise<void>)[] = []
  const all = jobs.map(
    (job) =>
      new Promise<Grade>((resolve) => {
        waiting.push(() => gradeOne(program, job, ending.signal).then(resolve))
      }),
  )
  const next = (): unknown => waiting.shift()?.().then(next)
  for (let started = 0; started < AT_ONCE; started += 1) next()
  return all
}

function gradeOne(program: string, job: Job, signal: AbortSignal): Promise<Grade> {
  const child = fork(program, [JSON.stringify(job)], {
    execArgv: [`--max-old-space-size=${HEAP_MB}`],
    stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
    killSignal: 'SIGKILL',
    signal,
  })
  return new Promise((resolve) => {
    let last = UNGRADED
    const end = (grade: Grade) => {
      clearTimeout(deadline)
      child.kill('SIGKILL')
      resolve(grade)
    }
    const fail = (message: string) => end({ ...last, verdict: 'error', message })
    const seconds = STAGE_SECONDS * job.effort
    const deadline = setTimeout(fail, seconds * 1000, `A stage has not ended within ${seconds} s.`)
    child.on('message', (grade: Grade) => {
      last = grade
      if (grade.verdict === null) deadline.refresh()
      else end(grade)
    })
    child.on('error', ({ message }) => fail(message))
    child.on('close', (code, cause) =>
      fail(
        `It has used up its ${HEAP_MB} MB of memory, or ended the checker (${cause ?? `exit code ${code}`}).`,
      ),
    )
  })
}

// `votelab exercise`. It is a bundle of its own, so that the other commands do not load its parsers.
import { resolve } from 'node:path'
import { toSvg } from '../common/sequence/svg.ts'
import { commit } from './commit/stages.ts'
import type { Exercise } from './exercise.ts'
import { readSource, writeText } from './files.ts'
import { grades, type Job } from './grading/grade.ts'
import { printGrades } from './grading/grade-list.ts'
import { gradeAll } from './grading/graders.ts'
import { elections, raft } from './raft/stages.ts'
import { check } from './search/check.ts'
import { readReplayCode } from './search/replay-code.ts'
import { type Run, replay } from './search/run.ts'
import type { Failure, Rule } from './simulation/judge.ts'
import { Solution } from './solution/solution.ts'
import { UsageError } from './solution/usage-error.ts'
import { starterFor } from './starter.ts'
import { diagramOf } from './verdict/diagram.ts'
import { Report } from './verdict/report.ts'

const EXERCISES = { raft, elections, '2pc': commit }
const EXIT_CODES = { advice: 0, safety: 1, progress: 1, usageError: 2 }
const COLUMNS_OF_A_PIPE = 150

export interface ExerciseOptions {
  readonly protocol: 'raft' | '2pc'
  readonly part?: 'elections'
  readonly file: string
  readonly new?: true
  readonly svg?: string
  readonly replay?: string
  readonly seed: number
  readonly effort: number
  /** Where the user stands. */
  readonly cwd: string
  /** The command that checks the file, without options of the search. */
  readonly command: string
}

export class ExerciseCommand {
  readonly #options: ExerciseOptions
  readonly #exercise: Exercise
  readonly #path: string
  readonly #report: Report

  constructor(options: ExerciseOptions) {
    const { protocol, part, file, cwd, command } = options
    const columns = process.stdout.columns || COLUMNS_OF_A_PIPE
    this.#options = options
    this.#exercise = EXERCISES[part ?? protocol]
    this.#path = resolve(cwd, file)
    this.#report = new Report({
      exercise: this.#exercise,
      file,
      path: this.#path,
      columns,
      command,
    })
  }

  /** Returns the exit code. */
  run(): number {
    try {
      if (this.#options.new) return this.#writeStarter()
      const solution = new Solution(readSource(this.#path), this.#path, this.#exercise.handlers)
      const code = this.#options.replay
      return code === undefined ? this.#check(solution) : this.#replay(solution, code)
    } catch (error) {
      const { message } = error as Error
      console.error(error instanceof UsageError ? this.#report.usageError(message, error) : message)
      return EXIT_CODES.usageError
    }
  }

  #writeStarter(): number {
    const { protocol, file, command } = this.#options
    writeText(this.#path, starterFor(protocol, this.#path))
    console.log(`Wrote ${file}. Its comments say what to do. Check it with:\n  ${command}`)
    return 0
  }

  #check(solution: Solution): number {
    const { seed, effort } = this.#options
    const report = this.#report
    let slowness: string | null = null
    // If two stages advise on one rule, the later stage has the shorter run.
    const advised = new Map<Rule, Run>()
    for (const result of check({ exercise: this.#exercise, solution, seed, effort })) {
      const { stage, failed, breaches, advice } = result
      if (failed?.world.failure) return this.#fail(failed, failed.world.failure, advised)
      slowness ??= advice
      for (const [rule, run] of breaches) advised.set(rule, run)
      const pace = advice === null ? 'ok' : 'slow'
      console.log(report.stage(stage, breaches.size > 0 ? 'advice' : pace, effort))
    }
    this.#drawAll([...advised.values()])
    if (slowness !== null) console.log(`\n${report.slowness(slowness)}`)
    console.log(`\n${report.pass(seed, effort, [...advised.keys()])}`)
    return 0
  }

  #fail(run: Run, { rule, text, error }: Failure, advised: ReadonlyMap<Rule, Run>): number {
    const report = this.#report
    if (rule.kind === 'usageError') {
      console.error(report.usageError(text, error))
      // A usage error that needs faults is hard to find without its run.
      if (run.steps.length > 0) console.log(report.replay(run))
    } else {
      console.log(report.stage(run.setup.stage, 'FAILED', this.#options.effort))
      this.#drawAll([...advised.values(), run])
    }
    return EXIT_CODES[rule.kind]
  }

  /** `--svg` names one file, so only the last run is saved. */
  #drawAll(runs: readonly Run[]): void {
    for (const run of runs) {
      console.log()
      this.#draw(run, run === runs.at(-1) ? this.#options.svg : undefined)
      console.log(`\n${this.#report.replay(run)}`)
    }
  }

  #replay(solution: Solution, code: string): number {
    const wanted = readReplayCode(code, this.#exercise, solution)
    if (wanted === null)
      throw new Error('--replay needs the whole word that a verdict has printed.')
    const run = replay(wanted.setup, wanted.steps, { isTraced: true })
    this.#draw(run, this.#options.svg)
    if (run.world.failure !== null) return EXIT_CODES[run.world.failure.rule.kind]
    console.log(`\nThat was only one run. Try all stages again:\n  ${this.#options.command}`)
    return 0
  }

  #draw(run: Run, svg: string | undefined): void {
    const { cwd } = this.#options
    const diagram = diagramOf(run)
    console.log(this.#report.verdict(run, diagram))
    if (svg === undefined) return
    // A slip such as `--svg mine.ts` must not destroy a solution.
    writeText(resolve(cwd, svg), toSvg(diagram), { overwrites: /\.svg$/i.test(svg) })
    console.log(`Saved the diagram as ${svg}.`)
  }
}

/** Checks several files. All have the same options of the search. Resolves with the worst exit code. */
export function gradeFiles(all: readonly ExerciseOptions[], json: boolean): Promise<number> {
  const jobs = all.map(({ protocol, part, file, cwd, seed, effort, command }) => {
    return { exercise: part ?? protocol, path: resolve(cwd, file), seed, effort, command }
  })
  const stages = EXERCISES[jobs[0]?.exercise ?? 'raft'].stages.map(({ name }) => name)
  const files = all.map(({ file }) => file)
  return printGrades(files, gradeAll(import.meta.filename, jobs), {
    stages,
    json,
    print: console.log,
  })
}

// `gradeAll` starts this bundle as a program.
if (process.argv[1] === import.meta.filename) {
  const job: Job = JSON.parse(process.argv[2] ?? '')
  for (const grade of grades(EXERCISES[job.exercise as keyof typeof EXERCISES], job)) {
    await new Promise((sent) => process.send?.(grade, sent))
  }
}

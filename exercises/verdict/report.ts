import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { Sequence } from '../../common/sequence/sequence.ts'
import { toText } from '../../common/sequence/text.ts'
import { printable, wrap } from '../../common/sequence/words.ts'
import type { Exercise, Stage } from '../exercise.ts'
import { writeReplayCode } from '../search/replay-code.ts'
import type { Run } from '../search/run.ts'
import type { Rule } from '../simulation/judge.ts'
import { linesOf } from '../solution/usage-error.ts'

const LAB = pathToFileURL(join(import.meta.dirname, '../../web/lab/lab.html'))
const MAX_STACK_LINES = 3
const LEGEND = [
  'Legend: ──> a message, ╌╌> one named like a reply, ─>× a lost message, × a crash, ? rows left out,',
  '● what a node does, persist(…) the keys that changed on its disk, “…” its console.log, ◆ a change of the network.',
]

interface ReportOptions {
  readonly exercise: Exercise
  /** The learner's file, as typed. */
  readonly file: string
  /** Its absolute path. */
  readonly path: string
  readonly columns: number
  /** The command that checks this file, without options. */
  readonly command: string
}

/** The texts of the command. Commands and links are never wrapped, so that they can be copied. */
export class Report {
  readonly #options: ReportOptions

  constructor(options: ReportOptions) {
    this.#options = options
  }

  stage(stage: Stage, result: 'ok' | 'slow' | 'advice' | 'FAILED', effort: number): string {
    const number = String(this.#options.exercise.stages.indexOf(stage) + 1)
    const runs = result === 'ok' || result === 'slow' ? ` (${stage.runs * effort} runs)` : ''
    return `${result.padEnd(6)} ${number.padStart(2)}. ${stage.name}${runs}`
  }

  /** The diagram of a run, and where to read on. */
  verdict({ world: { failure } }: Run, diagram: Sequence): string {
    const { file, path, columns } = this.#options
    const remarks = [...LEGEND, ...diagram.remarks]
    const lines = [toText({ ...diagram, remarks }, columns).trimEnd()]
    for (const line of linesOf(failure?.error, path).slice(0, MAX_STACK_LINES)) {
      lines.push(`    at ${file}:${line}`)
    }
    if (failure?.rule.lesson) lines.push(`A lesson of the lab: ${LAB}#${failure.rule.lesson}`)
    return lines.join('\n')
  }

  usageError(sentence: string, error: unknown): string {
    const { file, path } = this.#options
    const [line] = linesOf(error, path)
    return printable(`${file}${line === undefined ? '' : `:${line}`}: ${sentence}`)
  }

  replay(run: Run): string {
    return `Replay only this run:\n  ${this.#options.command} --replay ${writeReplayCode(run)}`
  }

  slowness(advice: string): string {
    return this.#wrapped(`Advice: a run breaks no rule, but is slow. ${advice}`)
  }

  /** `advised`: the broken rules that only get advice. */
  pass(seed: number, effort: number, advised: readonly Rule[]): string {
    const { stages, ids } = this.#options.exercise
    const runs = stages.reduce((sum, stage) => sum + stage.runs * effort, 0)
    const names = advised.map(({ name }) => `"${name}"`).join(', ')
    const rules = advised.length === 1 ? 'rule' : 'rules'
    const verdict =
      advised.length === 0
        ? 'No rule was broken'
        : `Your file passes, with advice: it breaks the ${rules} ${names}. No other rule was broken`
    return this.#wrapped(
      `${verdict} in ${runs} runs of seed ${seed}, on 3 to ${ids.length} nodes, with the faults named above. That is no proof: another --seed tries other runs, and a higher --effort tries more.`,
    )
  }

  #wrapped(text: string): string {
    return wrap(text, ({ length }) => length <= this.#options.columns).join('\n')
  }
}

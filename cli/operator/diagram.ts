import { Refusal } from '../../common/operator/maintenance.ts'
import { countRows, excerptOf, type RowRange } from '../../common/sequence/excerpt.ts'
import { toMermaid } from '../../common/sequence/mermaid.ts'
import { toSvg } from '../../common/sequence/svg.ts'
import { toText } from '../../common/sequence/text.ts'
import type { Subject } from '../../common/sequence/trace.ts'
import { advised, runsElsewhere } from './advice.ts'
import { type Deployment, enter } from './deployment.ts'
import type { Terminal } from './terminal.ts'

export interface DiagramRequest {
  readonly subject: Subject
  /** '': the latest. */
  readonly which: string
  readonly format: 'text' | 'mermaid' | 'svg'
  /** Without a range, all rows are drawn. */
  readonly rows?: RowRange
}

/** Prints an election, a write or a transaction of the one cluster of this deployment. */
export async function diagram(
  { clusters: [cluster] }: Deployment,
  terminal: Terminal,
  { subject, which, format, rows }: DiagramRequest,
): Promise<number> {
  if (cluster === undefined) throw new Refusal('There is no such cluster.')
  const elsewhere = runsElsewhere(cluster, `diagram ${subject}`)
  if (elsewhere !== null) throw elsewhere
  const { maintenance, inventory } = await enter(cluster, terminal)
  const whole = await maintenance.diagram(inventory, which, subject).catch((error: unknown) => {
    throw advised(cluster, error, [])
  })
  const sequence = rows === undefined ? whole : excerptOf(whole, rows)
  if (sequence === null) {
    throw new Refusal(
      `--rows begins after the last row. This diagram ends with row ${countRows(whole)}.`,
    )
  }
  const { stdout } = terminal
  if (format === 'text')
    stdout.write(toText(sequence, (stdout.isTTY && stdout.columns) || undefined))
  else stdout.write(format === 'svg' ? toSvg(sequence) : toMermaid(sequence))
  return 0
}

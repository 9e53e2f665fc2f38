import type { Part } from '../../common/recording/format.ts'
import { timeOf } from './clocks.ts'
import type { Stop } from './process.ts'

export type PartWithStop<Start = unknown, Held = unknown, Input = unknown> = Part<
  Start,
  Held,
  Input
> & {
  readonly stop?: Stop
}

/** An input that tells a node that it cannot reach another one. `isProof`: the other one cannot just be cut off. */
export interface Absence {
  readonly node: string
  readonly isProof: boolean
}

/** Says of each part when its process ended, if it did. The clocks of the parts must agree. */
export function withStops(
  parts: readonly Part[],
  savedAt: number,
  absenceIn: (input: unknown) => Absence | null,
): readonly PartWithStop[] {
  const absences: (Absence & { readonly at: number })[] = []
  for (const part of parts) {
    for (const turn of part.turns) {
      for (const absence of turn[1].map(absenceIn)) {
        if (absence !== null) absences.push({ ...absence, at: timeOf(part, turn) })
      }
    }
  }
  absences.sort((a, b) => a.at - b.at)
  return parts.map((part, index) => {
    const next = parts.slice(index + 1).find(({ node }) => node === part.node)
    if (next === undefined && part.isDead !== true) return part
    const last = part.turns.at(-1)
    const earliest = last === undefined ? part.wallTime : timeOf(part, last)
    const limit = Math.max(earliest, next?.wallTime ?? savedAt)
    const signs = absences.filter(
      ({ node, at }) => node === part.node && at >= earliest && at < limit,
    )
    const at = Math.max(earliest, (signs[0]?.at ?? 0) - 1)
    const latest = signs.find(({ isProof }) => isProof)?.at ?? limit
    return { ...part, stop: { earliest, latest, at } }
  })
}

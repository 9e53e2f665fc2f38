// What the guard (common/operator/guard.ts) compares, for the music.
import { type DataSummary, NOTHING, type ReplacementSummary } from '../../common/operator/guard.ts'
import type { NodeDescription, ReplicaFacts } from './description.ts'
import { counted } from './report.ts'

type Facts = Pick<ReplicaFacts, 'clusterId' | 'last' | 'tracks' | 'hasUncounted' | 'hasWrites'>

/** "3 tracks". null: the number is not known. */
export function tracksOf({ tracks, hasUncounted }: Facts): string | null {
  return hasUncounted ? null : counted(tracks, 'track')
}

export function summarize(facts: Facts | null): DataSummary {
  if (facts === null) return NOTHING
  const { clusterId, last, hasWrites } = facts
  const parts = [`cluster ${clusterId}, entry ${last.index} of term ${last.term}`, tracksOf(facts)]
  const text = parts.filter(Boolean).join(', ')
  return { history: clusterId, position: [last.term, last.index], hasWrites, text }
}

/** Null: it has no readable data. */
export function summarizeDisk({
  disk,
  facts,
}: Pick<NodeDescription, 'disk' | 'facts'>): DataSummary | null {
  if (disk.kind !== 'pictures') return facts && summarize(facts)
  return { history: 'pictures', position: [], hasWrites: true, text: 'a disk of the pictures' }
}

/** For a node that gets these data, from a disk or from a memory. */
export function replacementFrom(facts: Facts | null, isMemory: boolean): ReplacementSummary {
  return { ...summarize(facts), isMemory }
}

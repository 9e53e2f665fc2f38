// What the guard (common/operator/guard.ts) compares, for the music.
import { type Coming, type Holding, NOTHING } from '../../common/operator/guard.ts'
import type { NodeDescription, ReplicaFacts } from './description.ts'
import { counted } from './report.ts'

type Facts = Pick<ReplicaFacts, 'clusterId' | 'last' | 'tracks' | 'hasWrites'>

export function holdingOf(facts: Facts | null): Holding {
  if (facts === null) return NOTHING
  const { clusterId, last, tracks, hasWrites } = facts
  const text = `cluster ${clusterId}, entry ${last.index} of term ${last.term}, ${counted(tracks, 'track')}`
  return { history: clusterId, position: [last.term, last.index], hasWrites, text }
}

/** Null: it has no readable data. */
export function holdingOn({
  disk,
  facts,
}: Pick<NodeDescription, 'disk' | 'facts'>): Holding | null {
  if (disk.kind !== 'pictures') return facts && holdingOf(facts)
  return { history: 'pictures', position: [], hasWrites: true, text: 'a disk of the pictures' }
}

/** For a node that gets these data, from a disk or from a memory. */
export function comingFrom(facts: Facts | null, isMemory: boolean): Coming {
  return { ...holdingOf(facts), isMemory }
}

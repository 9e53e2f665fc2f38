import type { Term } from '../../music-raft/raft/messages.ts'
import type { Chapter } from '../run/line.ts'
import type { Recording, TimedEvent } from '../world/recording.ts'
import type { LabRaftEvent, RaftTypes } from './raft-process.ts'
import { capitalized } from './requests.ts'
import { nodeWords } from './words.ts'

/** The elections of a recording, its songs, and the nodes that lose contact. */
export function raftChapters({ events }: Recording<RaftTypes>): readonly Chapter[] {
  const began = new Map<Term, number>()
  const winners = new Map<Term, string>()
  for (const { at, node, event } of events) {
    const isInference = event.kind === 'inference' && event.what === 'leads'
    const isCampaign = event.kind === 'roleChanged' && event.role === 'candidate'
    if ((isInference || isCampaign) && !began.has(event.term)) began.set(event.term, at)
    if (isInference) winners.set(event.term, `n${event.id}`)
    if (event.kind === 'becameLeader') winners.set(event.term, node)
  }
  const elections = [...began].map(([term, at]) => {
    const node = winners.get(term)
    const winner = node === undefined ? 'nobody' : nodeWords(node).toLowerCase()
    return { at, title: `Election: ${winner} wins term ${term}` }
  })
  return [...elections, ...events.flatMap(chapterOf)]
}

function chapterOf({ at, node, event }: TimedEvent<LabRaftEvent>): Chapter | [] {
  if (event.kind === 'taken' || (event.kind === 'inference' && event.what === 'took')) {
    const { what, adds } = event.asked
    if (adds === null) return []
    return { at, title: capitalized(what), plural: adds === 'one' ? 'songs' : 'lists of songs' }
  }
  if (event.kind === 'inference' && event.what === 'silent') {
    return { at, title: `Node ${event.id} falls silent`, isFault: true }
  }
  if (event.kind === 'roleChanged' && event.reason === 'quorumLost') {
    return { at, title: `${nodeWords(node)} loses its majority`, isFault: true }
  }
  return []
}

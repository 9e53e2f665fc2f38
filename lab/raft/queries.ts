import type { Seen } from '../run/lesson.ts'
import type { Name } from '../world/process.ts'
import { lineOf, type Recording } from '../world/recording.ts'
import type { LabRaftEvent, RaftTypes, RaftView } from './raft-process.ts'

/* Queries of the lessons about a Raft cluster. The answers depend only on the recording. */

type RaftSeen = Seen<RaftTypes>

/** The state of a node at that time. Null if it was not running. */
export function running(
  { recording }: { recording: Recording<RaftTypes> },
  node: Name,
  at: number,
): RaftView | null {
  const moment = recording.moment(node, at)
  return moment?.health === 'up' ? moment.view : null
}

/** The nodes that have this song on their disks, whether they run or not. */
export function holdersOf({ recording, now }: RaftSeen, song: string, at = now): readonly Name[] {
  return [...recording.moments.keys()].filter((node) =>
    recording.moment(node, at)?.view.log.some((cell) => cell.song === song),
  )
}

/** The nodes that have deleted this song for the entry of a leader. */
export function whoThrewAway(seen: RaftSeen, song: string): readonly Name[] {
  const holders = holdersOf(seen, song)
  const all = eventsOfKind(seen, 'replaced', 0).filter(({ at, node, event }) =>
    seen.recording
      .moment(node, at)
      ?.view.log.some((cell) => cell.song === song && cell.index >= event.index),
  )
  return [...new Set(all.map(({ node }) => node))].filter((node) => !holders.includes(node)).sort()
}

/** The nodes that think they are the leader. The one with the highest term comes first. */
export function leaders(recording: Recording<RaftTypes>, at: number): readonly Name[] {
  const leading = [...recording.moments.keys()].flatMap((node) => {
    const view = running({ recording }, node, at)
    return view?.role === 'leader' ? [{ node, term: view.term }] : []
  })
  return leading.sort((a, b) => b.term - a.term).map(({ node }) => node)
}

/** Whether the node was partitioned from all others at that time. */
export function isCutOff({ recording }: RaftSeen, node: Name, at: number): boolean {
  const cuts = recording.cutAt(at)
  return [...recording.moments.keys()].every(
    (other) => other === node || cuts.has(lineOf(node, other)),
  )
}

/** All events of one kind since that time. */
export function eventsOfKind<K extends LabRaftEvent['kind']>(
  { recording }: { recording: Recording<RaftTypes> },
  kind: K,
  since: number,
): readonly { at: number; node: Name; event: Extract<LabRaftEvent, { kind: K }> }[] {
  return recording.events.filter(
    (each): each is typeof each & { event: Extract<LabRaftEvent, { kind: K }> } =>
      each.event.kind === kind && each.at >= since,
  )
}

/**
 * The candidates of a term in which every running node has voted, and none of them has enough votes. Null if somebody
 * can still win.
 */
export function splitVotes(recording: Recording<RaftTypes>, term: number, at: number) {
  const nodes = [...recording.moments.keys()].flatMap((name) => {
    const view = running({ recording }, name, at)
    return view === null ? [] : [{ name, view }]
  })
  const candidates = nodes.filter(({ view }) => view.role === 'candidate' && view.term === term)
  const given = candidates.reduce((sum, { view }) => sum + view.votes, 0)
  const isOpen = candidates.length < 2 || given < nodes.length
  return isOpen || candidates.some(({ view }) => view.votes >= view.quorum) ? null : candidates
}

/** The first node of these that does not run. */
export function asleep({ recording, now }: RaftSeen, nodes: readonly Name[]): Name | null {
  return nodes.find((node) => running({ recording }, node, now) === null) ?? null
}

export function isViolated({ recording }: RaftSeen, invariant: string): boolean {
  return recording.violations.some((broken) => broken.invariant === invariant)
}

import type { CountedVote } from '../../picture-2pc/protocol/coordinator-io.ts'
import type { Decision } from '../../picture-2pc/protocol/messages.ts'
import type { Seen } from '../run/lesson.ts'
import type { Name } from '../world/process.ts'
import { countUntil, type Recording } from '../world/recording.ts'
import type { CommitEvent, CommitTypes, ParticipantView } from './types.ts'

/* Queries of the lessons about two-phase commit. The answers depend only on the recording. */

type CommitSeen = Seen<CommitTypes>

export interface Watched {
  readonly message: unknown
  readonly request: unknown
  readonly event: { readonly kind: string }
  readonly view: { readonly kind: string } | ParticipantView
}

/** The state of each participant at that time. */
export function participants(
  recording: Recording<Watched>,
  at: number,
): readonly { readonly name: Name; readonly view: ParticipantView }[] {
  return [...recording.moments.keys()].flatMap((name) => {
    const view = recording.moment(name, at)?.view
    return view !== undefined && isParticipant(view) ? [{ name, view }] : []
  })
}

/** The transaction on which every participant has voted yes during this step, and for which each still holds its lock. */
export function preparedByAll(seen: Seen<Watched>): string | undefined {
  const prepared = eventsOfKind(seen, 'prepared').filter(({ at }) => at >= seen.since)
  const all = participants(seen.recording, seen.now)
  const isPreparedByAll = (id: string) =>
    all.every(
      ({ name, view }) =>
        view.locks.some(([, holder]) => holder === id) &&
        prepared.some(({ node, event }) => node === name && event.transactionId === id),
    )
  return prepared.map(({ event }) => event.transactionId).find(isPreparedByAll)
}

/** Whether every participant has voted yes during this step, and the coordinator has not decided. */
export function allVotedYes(seen: Seen<Watched>): boolean {
  const id = preparedByAll(seen)
  return id !== undefined && verdictOn(seen, id) === undefined
}

/** Whether one participant has deleted a picture that another keeps, and no lock says that this may still change. */
export function disksDiffer(seen: Seen<Watched>): boolean {
  const all = participants(seen.recording, seen.now)
  return eventsOfKind(seen, 'decided').some(({ node, event }) => {
    if (event.decision !== 'commit' || !('by' in event)) return false
    const holders = holdersOf(seen, event.filename)
    const isKept = all.some(({ name, view }) => holders.includes(name) && view.locks.length === 0)
    // An empty disk lacks the picture too, but shows no delete.
    const records = all.find(({ name }) => name === node)?.view.records ?? []
    const hasDeleted = records.some(
      ({ type, transactionId }) => type === 'commit' && transactionId === event.transactionId,
    )
    return isKept && hasDeleted && !holders.includes(node)
  })
}

function isParticipant(view: Watched['view']): view is ParticipantView {
  return view.kind === 'participant'
}

/** All events of one kind. */
export function eventsOfKind<K extends CommitEvent['kind']>(
  { recording }: Pick<Seen<Watched>, 'recording'>,
  kind: K,
): readonly { at: number; node: Name; event: Extract<CommitEvent, { kind: K }> }[] {
  return recording.events.filter(
    (each): each is typeof each & { event: Extract<CommitEvent, { kind: K }> } =>
      each.event.kind === kind,
  )
}

/** What each node has decided about a transaction. `isAsked`: it asked for the decision. `isGuessed`: nobody told it. */
export function decisionsOn(seen: Seen<Watched>, id: string) {
  return eventsOfKind(seen, 'decided').flatMap(({ at, node, event }) => {
    if (event.transactionId !== id || !('by' in event)) return []
    const { decision, by, asked: isAsked } = event
    return { at, node, decision, by, isAsked, isGuessed: isGuess(event) }
  })
}

/** What the coordinator that began a transaction has decided. */
export function verdictOn(seen: Seen<Watched>, id: string): Decision | undefined {
  return eventsOfKind(seen, 'decided').find(
    ({ event }) => event.transactionId === id && !('by' in event),
  )?.event.decision
}

/** The ids of all transactions that were to delete this picture. */
export function deletesOf(seen: Seen<Watched>, picture: string): readonly string[] {
  return eventsOfKind(seen, 'began').flatMap(({ event }) =>
    event.filename === picture ? event.transactionId : [],
  )
}

/** The participants that have this picture on their disks now. */
export function holdersOf({ recording, now }: Seen<Watched>, picture: string): readonly Name[] {
  return participants(recording, now).flatMap(({ name, view }) =>
    view.pictures.includes(picture) ? name : [],
  )
}

export function isUp({ recording, now }: CommitSeen, node: Name): boolean {
  return recording.moment(node, now)?.health === 'up'
}

export function isViolated({ recording }: Seen<Watched>, invariant: string): boolean {
  return recording.violations.some((broken) => broken.invariant === invariant)
}

/** The events of a transaction from that time back to its beginning. A real cluster has thousands of others before it. */
export function eventsOf(
  { events: allEvents }: Recording<Watched>,
  transactionId: string,
  at: number,
): readonly CommitEvent[] {
  const events: CommitEvent[] = []
  for (let index = countUntil(allEvents, at, (each) => each.at) - 1; index >= 0; index -= 1) {
    const event = allEvents[index]?.event as CommitEvent
    if (!('transactionId' in event) || event.transactionId !== transactionId) continue
    events.push(event)
    if (event.kind === 'began') break
  }
  return events
}

/** The last vote of each node in the events of `eventsOf`. A yes no longer counts when its node has restarted. */
export function lastVotes(events: readonly CommitEvent[]): readonly CountedVote['vote'][] {
  const all = events.filter((event) => event.kind === 'voted').toReversed()
  return [...new Map(all.map(({ from, vote }) => [from, vote.vote])).values()]
}

/** The votes that the coordinator has counted, in words, such as `2 yes, 1 no`. */
export function votesIn(events: readonly CommitEvent[]): string {
  const votes = lastVotes(events)
  const count = (kind: (typeof votes)[number]) => votes.filter((vote) => vote === kind).length
  const silent = count('none') === 0 ? '' : `, and no vote from ${count('none')} of them`
  return `${count('commit')} yes, ${count('abort')} no${silent}`
}

/** Whether a participant has asked for the decision, and has decided although no answer told the decision. */
export function isGuess({ asked, answers, decision }: Extract<CommitEvent, { by: Name }>): boolean {
  return asked && answers.every(({ answer }) => answer !== decision)
}

// Finds one election among the events that the nodes keep. Their keys are the terms that were to be won.
import {
  commonClock,
  eventsOf,
  type Found,
  type Kept,
  listRanges,
  ONLY_IN_MEMORY,
  type Trace,
  withFaults,
} from '../../common/sequence/trace.ts'
import type { RaftTraceEvent } from './events.ts'
import { winnerOf } from './sequence.ts'
import { exchangeOf, isMessage } from './steps.ts'

type Events = Trace<RaftTraceEvent>['events']
type Event = Events[number]

/** An election lasts from the term after the last leader's until a term is won. */
interface Election {
  readonly firstTerm: number
  readonly term: number
  readonly isWon: boolean
  readonly events: Events
}

/** `which`: one of its terms. '': the latest election. */
export function findElection(kept: Kept<RaftTraceEvent>, which: string): Found<RaftTraceEvent> {
  const elections = electionsOf(kept)
  const asked = Number(which)
  const election =
    which === ''
      ? latest(elections)
      : elections.find(({ firstTerm, term }) => firstTerm <= asked && asked <= term)
  if (election === undefined) {
    if (elections.length === 0) return { missing: `No election is kept. ${ONLY_IN_MEMORY}` }
    const terms = listRanges(elections.map(({ term }) => term))
    return {
      missing: `No election for term ${which} is kept. The terms of those that are kept: ${terms}.`,
    }
  }
  const { term, isWon } = election
  const events = isWon ? decisivePart(election, commonClock(kept.nodes)) : election.events
  return withFaults(
    { subject: 'election', which: String(term), nodes: kept.nodes, events },
    kept.faults,
  )
}

function electionsOf({ records }: Kept<RaftTraceEvent>): readonly Election[] {
  const terms = [...new Set(records.map(({ key }) => Number(key)))].sort((a, b) => a - b)
  const elections: Election[] = []
  let open: number[] = []
  for (const term of terms) {
    open.push(term)
    const events = eventsOf(records.filter(({ key }) => open.includes(Number(key))))
    const isWon = winnerOf(events, term) !== undefined
    if (!isWon && term !== terms.at(-1)) continue
    if (events.some(isCampaign)) elections.push({ firstTerm: open[0] ?? term, term, isWon, events })
    open = []
  }
  return elections
}

function isCampaign(event: Event): boolean {
  if (event.kind === 'roleChanged') return event.role === 'candidate'
  return event.kind === 'electionTimeout' || (isMessage(event) && event.type === 'RequestVote')
}

/** While the last winner still leads, the attempts of a node that is cut off from it are not the latest election. */
function latest(elections: readonly Election[]): Election | undefined {
  const [last, before] = [elections.at(-1), elections.at(-2)]
  if (last === undefined || last.isWon || before === undefined) return last
  const leader = before.events.find((event) => event.kind === 'becameLeader')?.node
  const hasResigned = last.events.some(
    ({ kind, node }) => kind === 'roleChanged' && node === leader,
  )
  const goesOn = withoutFailedAttempts(last).some(isCampaign)
  return goesOn && (leader === undefined || hasResigned) ? last : before
}

/** The replies to the new leader's first entry may still come for so long after its commit. */
const AFTER_COMMIT_MS = 500
/** If the commit is unknown, the election is taken to end so long after the first node has heard of the leader. */
const AFTER_WIN_MS = 2000
/** A request of a node whose events are unknown belongs to the election if it came at most so long before the rest. */
const BEFORE_BEGINNING_MS = 10_000

/** From the first timeout to the first commit. A node that was cut off may have campaigned long before, and long after. */
function decisivePart(election: Election, timeOf: (event: Event) => number): Events {
  const events = withoutFailedAttempts(election)
  const firstTime = (test: (event: Event) => boolean) =>
    Math.min(...events.filter(test).map(timeOf))
  const hasWinner = events.some(({ kind }) => kind === 'becameLeader')
  const end = hasWinner
    ? firstTime(({ kind }) => kind === 'committed') + AFTER_COMMIT_MS
    : firstTime((event) => winnerOf([event], election.term) !== undefined) + AFTER_WIN_MS
  const begin = firstTime((event) => !isMessage(event) && !isRefusal(event)) - BEFORE_BEGINNING_MS
  return events.filter((event) => begin <= timeOf(event) && timeOf(event) <= end)
}

function isRefusal(event: Event): boolean {
  return event.kind === 'voteCast' && !event.granted
}

/** Leaves out what a node had tried before it followed the old leader again, with the other ends of those messages. */
function withoutFailedAttempts({ events, firstTerm }: Election): Events {
  const givesUp = (event: Event) => {
    if (event.kind === 'transferEnded') return event.outcome !== 'transferred'
    const namesLeader = event.kind === 'leaderChanged' || event.kind === 'roleChanged'
    return namesLeader && event.leaderId !== null && event.term < firstTerm
  }
  const lastOf = new Map(
    events.flatMap((event, place) => (givesUp(event) ? [[event.node, place]] : [])),
  )
  const isFailed = (event: Event, place: number) => place <= (lastOf.get(event.node) ?? -1)
  const failed = new Set(events.filter(isFailed).filter(isMessage).map(exchangeOf))
  return events.filter(
    (event, place) =>
      !isFailed(event, place) && !(isMessage(event) && failed.has(exchangeOf(event))),
  )
}

// The votes of one browser. The cluster only counts votes, and does not know whose they are. So the browser keeps what the
// cluster has counted for it, and every call that is not answered yet, with its idempotency key. Any tab can finish those.
import { fieldsOf, parsed, textOf } from '../../../common/web/model/json.ts'
import type { Outcome } from './outbox.ts'

/** Beyond this number, the oldest votes are forgotten. */
export const MAX_REMEMBERED = 2000
/** A stored count beyond this is no vote. */
const MAX_COUNT = 10

export interface Song {
  readonly id: string
  /** It gets a higher one, and begins at 0 votes, whenever it is added again. 0: not known. */
  readonly order: number
}

interface Vote extends Song {
  /** What the cluster has counted of this browser. */
  readonly count: number
  /** What the viewer wants it to be. The steps lead there. */
  readonly wanted: number
  /** A stored vote may have the length of the history instead of an order. If the song is played later, the vote is spent. */
  readonly played?: number
}

/** One VoteTrack call that is not answered yet. */
export interface Step extends Song {
  readonly requestId: number
  readonly title: string
  readonly by: 1 | -1
  readonly takesBack: boolean
  /** When it was first sent, in milliseconds since 1970. 0: never. */
  readonly sentAt: number
  /** The attempts, of all tabs, that were not refused. If there is none, it has certainly not counted. */
  readonly unsure: number
  /** The viewer has given it up. If it may have counted, it must still be finished, and another such step takes it back. */
  readonly isStopped: boolean
}

export interface Votes {
  /** The client session of the steps. */
  readonly clientId: string
  readonly lastRequestId: number
  /** By the id of the song, oldest first. */
  readonly songs: ReadonlyMap<string, Vote>
  /** Only the first may be sent, because a session takes one request at a time. */
  readonly steps: readonly Step[]
}

/** The arrow that is marked: 1, -1 or 0. */
export function markOf(votes: Votes, song: Song): number {
  return Math.sign(voteFor(votes, song).wanted)
}

/** A click on an arrow casts a vote, takes it back, or turns it round. */
export function clicked(votes: Votes, song: Song & { title: string }, arrow: 1 | -1): Votes {
  const wanted = markOf(votes, song) === arrow ? 0 : arrow
  return extended(
    votes,
    { ...voteFor(votes, song), wanted },
    { title: song.title, isStopped: false },
  )
}

/** The first step is about to be sent. */
export function sending(votes: Votes, now: number): Votes {
  const steps = votes.steps.map((step, at) =>
    at === 0 ? { ...step, sentAt: step.sentAt || now, unsure: step.unsure + 1 } : step,
  )
  return { ...votes, steps }
}

/** An attempt at a step has ended. Another tab may have finished the step before. */
export function ended(votes: Votes, requestId: number, outcome: Outcome): Votes {
  const [step, ...steps] = votes.steps
  if (step?.requestId !== requestId || outcome.kind === 'unknown') return votes
  if (outcome.kind === 'later')
    return { ...votes, steps: [{ ...step, unsure: step.unsure - 1 }, ...steps] }
  const rest = { ...votes, steps }
  if (outcome.kind !== 'done') {
    const vote = voteFor(votes, step)
    const count = 'code' in outcome && outcome.code === 'NOT_QUEUED' ? 0 : vote.count
    return planned(rest, { ...vote, count, wanted: count }, step)
  }
  // The song may have been added again since the viewer saw it.
  const song = { id: step.id, order: outcome.order || step.order }
  const vote = voteFor(votes, song)
  const count = vote.count + (isEarlier(song, vote) ? 0 : step.by)
  return planned(rest, { ...vote, count, wanted: votes.songs.get(step.id)?.wanted ?? 0 }, step)
}

/** The viewer gives up a step, and with it the later ones for that song. */
export function stopped(votes: Votes, requestId: number): Votes {
  const step = votes.steps.find((each) => each.requestId === requestId)
  if (step === undefined) return votes
  const vote = voteFor(votes, step)
  const before = votes.steps.filter((each) => each.requestId < requestId)
  const steps = votes.steps.flatMap((each) => {
    if (each.id !== step.id || each.requestId < requestId) return each
    return each.unsure === 0 ? [] : { ...each, isStopped: true }
  })
  const wanted = vote.count + sumFor(vote, before)
  return planned({ ...votes, steps }, { ...vote, wanted }, { ...step, isStopped: true })
}

/** The beginning of the queue, or the end of the history. */
interface Part {
  readonly items: readonly Song[]
  readonly total: number
}

/** Takes note of a confirmed read: of songs that were added again, and of the orders that votes lack. */
export function seenInQueue(votes: Votes, { items, total }: Part): Votes {
  const listed = new Map(items.map((song) => [song.id, song]))
  let all = votes
  for (const vote of votes.songs.values()) {
    const song = listed.get(vote.id)
    if (song === undefined) {
      if (vote.order === 0 && items.length >= total) all = without(all, [vote.id])
    } else if (song.order > vote.order) {
      all = planned(
        all,
        voteFor(all, song),
        all.steps.find(({ id }) => id === song.id),
      )
    }
  }
  return all
}

/** Forgets the votes that have a `played`, if their songs were played since. */
export function seenInHistory(votes: Votes, { items, total }: Part): Votes {
  const before = total - items.length
  const spent = items.filter(({ id }, at) => before + at >= (votes.songs.get(id)?.played ?? total))
  return without(
    votes,
    spent.map(({ id }) => id),
  )
}

/** Forgets the votes on these songs, except those that have steps to go. */
export function without(votes: Votes, ids: readonly string[]): Votes {
  const gone = ids.filter(
    (id) => votes.songs.has(id) && !votes.steps.some((step) => step.id === id),
  )
  if (gone.length === 0) return votes
  const songs = new Map(votes.songs)
  for (const id of gone) songs.delete(id)
  return { ...votes, songs }
}

/** Nobody knows what a restored or reset cluster has counted, and its orders may be lower. The steps go on. */
export function inNewCluster(votes: Votes): Votes {
  const steps = votes.steps.map((step) => ({ ...step, order: 0 }))
  const open = [...votes.songs.values()].filter(({ id }) => steps.some((step) => step.id === id))
  return {
    ...votes,
    steps,
    songs: new Map(open.map(({ id, wanted }) => [id, { id, order: 0, count: 0, wanted }])),
  }
}

function isEarlier(a: Song, b: Song): boolean {
  return a.order !== 0 && a.order < b.order
}

function voteFor({ songs }: Votes, song: Song): Vote {
  const { id, order } = song
  const vote = songs.get(id)
  if (vote === undefined || isEarlier(vote, song)) return { id, order, count: 0, wanted: 0 }
  return { ...vote, order: Math.max(order, vote.order) }
}

function sumFor(vote: Vote, steps: readonly Step[]): number {
  const own = steps.filter((step) => step.id === vote.id && !isEarlier(step, vote))
  return own.reduce((sum, { by }) => sum + by, 0)
}

type Label = Pick<Step, 'title' | 'isStopped'>

/** Like `extended`. But if the steps do not lead to what is wanted any more, those that were never sent go first. */
function planned(votes: Votes, vote: Vote, label: Label = { title: '', isStopped: false }): Votes {
  const isOnCourse = vote.count + sumFor(vote, votes.steps) === vote.wanted
  const steps = votes.steps.filter((step) => isOnCourse || step.id !== vote.id || step.sentAt !== 0)
  return extended({ ...votes, steps }, vote, label)
}

/** Stores the vote, and adds the steps that lead to what is wanted. None begins for a song that was added again since. */
function extended(votes: Votes, vote: Vote, { title, isStopped }: Label): Votes {
  const { id, order, wanted } = vote
  const steps = votes.steps.filter(
    (step) => step.id !== id || step.sentAt !== 0 || !isEarlier(step, vote),
  )
  let { lastRequestId } = votes
  let count = vote.count + sumFor(vote, steps)
  while (count !== wanted) {
    const by = count < wanted ? 1 : -1
    lastRequestId += 1
    const takesBack = count * by < 0
    steps.push({
      requestId: lastRequestId,
      id,
      order,
      title,
      by,
      takesBack,
      sentAt: 0,
      unsure: 0,
      isStopped,
    })
    count += by
  }
  const others = [...votes.songs].filter(([each]) => each !== id)
  const isEmpty = vote.count === 0 && !steps.some((step) => step.id === id)
  const songs = new Map(isEmpty ? others : [...others, [id, vote] as const].slice(-MAX_REMEMBERED))
  return { ...votes, lastRequestId, songs, steps }
}

export function votesText(votes: Votes): string {
  return JSON.stringify({ ...votes, songs: [...votes.songs.values()] })
}

/** Reads what `votesText` writes, or a bare list of songs, and leaves out whatever is no vote. */
export function votesIn(text: string, newClientId: string): Votes {
  const all = parsed(text)
  const { clientId, lastRequestId, songs, steps } = fieldsOf(
    Array.isArray(all) ? { songs: all } : all,
  )
  const votes = listIn(songs).flatMap(({ id, order = 0, count, wanted = count, played }) =>
    typeof id === 'string' && isWhole(order) && isCount(count) && isCount(wanted)
      ? { id, order, count, wanted, ...(isWhole(played) && { played }) }
      : [],
  )
  const hasSession = textOf(clientId) !== '' && isWhole(lastRequestId)
  return {
    clientId: hasSession ? textOf(clientId) : newClientId,
    lastRequestId: hasSession ? lastRequestId : 0,
    songs: new Map(votes.map((vote) => [vote.id, vote])),
    steps: hasSession ? listIn(steps).flatMap(stepIn) : [],
  }
}

function stepIn(fields: Readonly<Record<string, unknown>>): readonly Step[] {
  const { requestId, id, order, title, by, takesBack, sentAt, unsure, isStopped } = fields
  const hasNumbers = isWhole(requestId) && isWhole(order) && isWhole(sentAt) && isWhole(unsure)
  if (typeof id !== 'string' || !hasNumbers || (by !== 1 && by !== -1)) return []
  const flags = { takesBack: takesBack === true, isStopped: isStopped === true }
  return [{ requestId, id, order, title: textOf(title), by, sentAt, unsure, ...flags }]
}

function listIn(value: unknown): readonly Readonly<Record<string, unknown>>[] {
  return Array.isArray(value) ? value.slice(-MAX_REMEMBERED).map(fieldsOf) : []
}

function isWhole(value: unknown): value is number {
  return Number.isSafeInteger(value)
}

function isCount(value: unknown): value is number {
  return isWhole(value) && Math.abs(value) <= MAX_COUNT
}

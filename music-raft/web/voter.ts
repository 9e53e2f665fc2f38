import { effect, signal } from '@preact/signals'
import { listedCluster, sendChange, uuid } from './api.ts'
import { history, queue } from './lists.ts'
import type { Outcome } from './model/outbox.ts'
import {
  clicked,
  ended,
  inNewCluster,
  markOf,
  type Song,
  type Step,
  seenInHistory,
  seenInQueue,
  sending,
  stopped,
  type Votes,
  votesIn,
  votesText,
  without,
} from './model/votes.ts'
import type { ListedTrack } from './model/whole-queue.ts'
import { view } from './store.ts'
import { change, isFull, sayFull, withdraw } from './writer.ts'

const KEY = 'votes'
/** The id of the cluster that has counted the votes. If none is stored, they belong to the first cluster that answers. */
const CLUSTER_KEY = 'votes-cluster'
/** A step that stays the first for this long has no tab that sends it, or that tab gets no answer. */
const TAKE_OVER_MS = 2000

/** What the storage held when it was last read or written. */
let storedText = stored(KEY)
/** This browser's votes. All its tabs of this page share them. */
const votes = signal<Votes>(votesIn(storedText, uuid()))
/** The steps that are among the changes of this tab, by their request ids. */
const listed = new Map<number, object>()

/** This browser's vote on a song. It includes the steps that wait, so that the next click builds on them. */
export function voteOn(song: Song): number {
  return markOf(votes.value, song)
}

/** Casts a vote, takes it back, or turns it round. */
export function vote(track: ListedTrack, arrow: 1 | -1): void {
  if (isFull()) sayFull()
  else update((all) => clicked(all, track, arrow))
  listSteps()
}

/** For tracks that have just entered the queue. */
export function forgetVotes(ids: readonly string[]): void {
  update((all) => without(all, ids))
}

/** Follows the other tabs and the lists, and finishes the steps that nobody else does. Call it once. */
export function watchVotes(): void {
  addEventListener('storage', () => update((all) => all))
  let countedBy = ''
  effect(() => {
    const cluster = listedCluster.value
    countedBy = stored(CLUSTER_KEY) || countedBy
    if (cluster === '' || cluster === countedBy) return
    if (countedBy !== '') update(inNewCluster)
    countedBy = cluster
    store(CLUSTER_KEY, cluster)
  })
  effect(() => {
    const part = queue.listed.value
    if (part?.confirmed === true) update((all) => seenInQueue(all, part))
  })
  effect(() => {
    const part = history.listed.value
    if (part !== null) update((all) => seenInHistory(all, part))
  })
  listSteps()
  void takeOver()
}

async function takeOver(): Promise<never> {
  for (;;) {
    const first = votes.peek().steps[0]
    await new Promise((resolve) => setTimeout(resolve, TAKE_OVER_MS))
    if (first === undefined || first.requestId !== votes.peek().steps[0]?.requestId) continue
    listSteps()
    if (listed.size > 0 || view.peek().leadership.kind !== 'leader') continue
    await sendUpTo(votes.peek().lastRequestId, new AbortController().signal)
  }
}

/** Puts the steps among the changes of this tab, which sends them. */
function listSteps(): void {
  for (const step of votes.peek().steps) {
    if (!step.isStopped && !listed.has(step.requestId) && !isFull()) void list(step)
  }
}

async function list({ requestId, id, title, by, takesBack }: Step): Promise<void> {
  const body = { id, up: by > 0 }
  const words = takesBack ? 'Take back the vote on' : by > 0 ? 'Upvote' : 'Downvote'
  listed.set(requestId, body)
  await change({ rpc: 'VoteTrack', body, words, subject: title || id }, (stop) =>
    sendUpTo(requestId, stop),
  )
  // If the write has ended and the step has not, the viewer has given it up.
  if (listed.delete(requestId)) update((all) => stopped(all, requestId))
}

/** Makes one attempt at each step up to this one, until one stays unanswered. */
async function sendUpTo(lastId: number, stop: AbortSignal): Promise<Outcome> {
  let outcome: Outcome = { kind: 'later', message: 'an earlier vote is not answered yet' }
  for (let step = firstStep(); step !== undefined && step.requestId <= lastId; step = firstStep()) {
    const { requestId, id, by, sentAt } = step
    update((all) => sending(all, Date.now()))
    const key = {
      clientId: votes.peek().clientId,
      requestId,
      triedAgoMs: sentAt === 0 ? null : Date.now() - sentAt,
    }
    const answer = await sendChange('VoteTrack', { id, up: by > 0 }, key, stop)
    if (requestId === lastId) outcome = answer
    if (answer.kind === 'later' || answer.kind === 'unknown') {
      update((all) => ended(all, requestId, answer))
      break
    }
    if (requestId === lastId) listed.delete(requestId)
    // The session is further than the storage knows, or has expired. The next steps get a new one.
    const isLost = answer.kind === 'abandoned' || answer.code === 'REQUEST_ID_REUSED'
    update((all) => {
      const next = ended(all, requestId, answer)
      return isLost && next !== all ? { ...next, clientId: uuid() } : next
    })
    listSteps()
  }
  return outcome
}

function firstStep(): Step | undefined {
  update((all) => all)
  return votes.peek().steps[0]
}

/** Changes the votes as they are stored now. Steps that are gone leave the changes of this tab. */
function update(changed: (all: Votes) => Votes): void {
  const text = stored(KEY)
  const before = text === storedText ? votes.peek() : votesIn(text, uuid())
  const after = changed(before)
  if (after !== before) store(KEY, votesText(after))
  storedText = after === before ? text : stored(KEY)
  votes.value = after
  for (const [requestId, body] of listed) {
    if (after.steps.some((step) => step.requestId === requestId && !step.isStopped)) continue
    listed.delete(requestId)
    withdraw(body)
  }
}

function store(key: string, text: string): void {
  try {
    localStorage.setItem(key, text)
  } catch {
    // The browser may forbid storage. Then the votes are forgotten when the page is closed.
  }
}

function stored(key: string): string {
  try {
    return localStorage.getItem(key) ?? ''
  } catch {
    return ''
  }
}

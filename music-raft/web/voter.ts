import { batch, effect, signal } from '@preact/signals'
import type { Track } from '../queue/track.ts'
import { listedCluster } from './api.ts'
import { history, queue } from './lists.ts'
import {
  counted,
  notQueued,
  playedSince,
  stepsOf,
  type Votes,
  votesIn,
  votesText,
  without,
} from './model/votes.ts'
import { change } from './writer.ts'

const KEY = 'votes'
const CLUSTER_KEY = 'votes-cluster'

/** This browser's votes that the cluster has confirmed. All its tabs of this page share them. */
export const votes = signal<Votes>(votesIn(stored(KEY)))
/** The id of the cluster that has counted them. '': an older release has stored them, or there are none. */
let countedBy = stored(CLUSTER_KEY)
/** The steps that are not answered yet. They are not stored, because a reload ends their retries. */
const pending = signal<readonly { readonly id: string; readonly step: number }[]>([])

/** This browser's vote on a track. It includes the pending steps, so that the next click builds on them. */
export function voteOn(id: string): number {
  const steps = pending.value.filter((each) => each.id === id)
  return steps.reduce((sum, { step }) => sum + step, votes.value.get(id)?.count ?? 0)
}

/** Follows the other tabs, and forgets the votes of another cluster, and of tracks that have left the queue. Call it once. */
export function watchVotes(): void {
  addEventListener('storage', () => {
    votes.value = votesIn(stored(KEY))
    countedBy = stored(CLUSTER_KEY)
  })
  effect(() => {
    const cluster = listedCluster.value
    if (cluster === '' || cluster === countedBy) return
    const kept: Votes = countedBy === '' ? votes.peek() : new Map()
    countedBy = cluster
    store(kept)
  })
  effect(() => {
    const listed = queue.listed.value
    if (listed?.confirmed === true) forgetVotes(notQueued(votes.peek(), listed))
  })
  effect(() => {
    const listed = history.listed.value
    if (listed !== null) forgetVotes(playedSince(votes.peek(), listed))
  })
}

/** Casts a vote, takes it back, or turns it round. */
export function vote(track: Track, arrow: 1 | -1): void {
  const before = voteOn(track.id)
  let count = before
  for (const step of stepsOf(before, arrow)) {
    const cast = step > 0 ? 'Upvote' : 'Downvote'
    void send(track, step, count * step < 0 ? 'Take back the vote on' : cast)
    count += step
  }
}

async function send({ id, title }: Track, step: number, words: string): Promise<void> {
  const sent = { id, step }
  const played = history.listed.peek()?.total ?? Number.MAX_SAFE_INTEGER
  pending.value = [...pending.peek(), sent]
  const body = { id, up: step > 0 }
  const { state, code } = await change({ rpc: 'VoteTrack', body, words, subject: title || id })
  batch(() => {
    pending.value = pending.peek().filter((each) => each !== sent)
    if (state === 'done') store(counted(votes.peek(), id, step, played))
    else if (code === 'NOT_QUEUED') forgetVotes([id])
  })
}

/** For tracks that have left the queue, or have just entered it. */
export function forgetVotes(ids: readonly string[]): void {
  if (ids.some((id) => votes.peek().has(id))) store(without(votes.peek(), ids))
}

function store(all: Votes): void {
  votes.value = all
  try {
    localStorage.setItem(KEY, votesText(all))
    localStorage.setItem(CLUSTER_KEY, countedBy)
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

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { listedTrack } from '../../queue/test/tracks.ts'
import type { Track } from '../../queue/track.ts'
import { readPages } from './whole-queue.ts'

function queueOf(length: number): Track[] {
  return Array.from({ length }, (_, at) =>
    listedTrack({
      id: `${at}`,
      title: '',
      artist: '',
      votes: 0,
      duration: 0,
    }),
  )
}

/** Reads the ids, and calls `between` after each page. */
async function idsOf(queue: Track[], between: () => unknown = () => undefined, enough?: number) {
  const { items } = await readPages(async (offset, limit) => {
    const page = {
      items: queue.slice(offset, offset + limit).map((track) => ({ ...track, order: 0 })),
      total: queue.length,
    }
    between()
    return { ...page, confirmed: true }
  }, enough)
  return items.map(({ id }) => id)
}

test('queue page: paging reads every track once and in order, whatever the queue’s length', async () => {
  for (const length of [0, 1, 999, 1000, 1001, 1950, 1951, 20_001, 100_000]) {
    const queue = queueOf(length)
    assert.deepEqual(
      await idsOf(queue),
      queue.map(({ id }) => id),
    )
  }
})

test('queue page: a paginated read misses no queued track, even if tracks are played or move to the front between requests', async () => {
  const changes = [
    (queue: Track[]) => queue.splice(0, 50),
    (queue: Track[]) => queue.unshift(...queue.splice(-1)),
  ]
  for (const change of changes) {
    const queue = queueOf(5000)
    const read = new Set(await idsOf(queue, () => change(queue)))
    assert.deepEqual(
      queue.filter(({ id }) => !read.has(id)),
      [],
    )
  }
})

test('queue page: a paginated read of the queue stops fetching once it has the requested number of tracks', async () => {
  assert.equal((await idsOf(queueOf(5000), undefined, 1000)).length, 1000)
  assert.equal((await idsOf(queueOf(5000), undefined, 1001)).length, 1950)
})

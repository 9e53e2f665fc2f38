import assert from 'node:assert/strict'
import { test } from 'node:test'
import { listedTrack } from '../../queue/test/tracks.ts'
import { outcomeOf } from './outbox.ts'
import { playAttempts } from './play.ts'

const UNFINISHED = [409, { code: 'UPGRADE_UNFINISHED', outcome: 'refused' }] as const
const OLD_NODE = [404, { code: 'NO_ROUTE' }] as const
const UNKNOWN = [504, { code: 'OUTCOME_UNKNOWN', outcome: 'unknown', retryable: true }] as const

/** Plays song a until the answers are used up. `next`: the first song of the queue, or null if it cannot be read. */
async function play(next: string | null, ...answers: (readonly [number, object])[]) {
  const steps: string[] = []
  const attempt = playAttempts('a', {
    send: async (rpc) => {
      steps.push(rpc)
      const [status, body] = answers.shift() ?? assert.fail(`${rpc} was not expected`)
      return outcomeOf(status, body)
    },
    read: async () => {
      const track = listedTrack({ id: next ?? '', title: '', artist: '', votes: 0, duration: 0 })
      return { items: [track], total: 1, confirmed: next !== null }
    },
  })
  while (answers.length > 0) {
    const { kind, message } = await attempt()
    steps.push(kind === 'done' && message !== '' ? 'done with another song' : kind)
  }
  return steps.join(', ')
}

test('queue page: clicking play on a song that has already left the queue has no effect, instead of playing the next song', async () => {
  assert.equal(await play('b', [200, { code: 'NOT_QUEUED' }]), 'PlayTrack, noEffect')
  assert.equal(await play('b', UNFINISHED), 'PlayTrack, refused')
  assert.equal(await play(null, UNFINISHED), 'PlayTrack, later')
})

test('queue page: if the servers are too old to play a chosen song, the page plays the head of the queue and says if that was another song', async () => {
  for (const refusal of [UNFINISHED, OLD_NODE]) {
    assert.equal(await play('a', refusal, [200, { id: 'a' }]), 'PlayTrack, PlayNext, done')
  }
  const other = await play('a', UNFINISHED, [200, { id: 'b' }])
  assert.equal(other, 'PlayTrack, PlayNext, done with another song')
})

test('queue page: if the outcome of a request to play the next song is unknown, the same request is sent again', async () => {
  const steps = await play('a', UNFINISHED, UNKNOWN, [200, { id: 'a' }])
  assert.equal(steps, 'PlayTrack, PlayNext, unknown, PlayNext, done')
})

import assert from 'node:assert/strict'
import { EventEmitter } from 'node:events'
import { test } from 'node:test'
import { waitForDrain } from './backpressure.ts'

test('a wait for backpressure ends when the stream drains or closes, and removes its listeners', async () => {
  const stream = new EventEmitter()
  const over = waitForDrain(stream, 'cancelled')
  stream.emit('cancelled')
  await over
  for (let wait = 0; wait < 20; wait++) {
    const waiting = waitForDrain(stream, 'close')
    stream.emit('drain')
    await waiting
  }
  const broken = waitForDrain(stream, 'close')
  stream.emit('error', new Error('reset'))
  await assert.rejects(broken, /reset/)
  assert.deepEqual(stream.eventNames(), [])
})

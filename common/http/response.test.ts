import assert from 'node:assert/strict'
import { once } from 'node:events'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { PassThrough } from 'node:stream'
import { test } from 'node:test'
import { lingeringClose } from './response.ts'

test('sending a response does not wait for a disconnected client', async () => {
  const body = new PassThrough()
  const answer = new PassThrough()
  const call = [body as unknown as IncomingMessage, answer as unknown as ServerResponse] as const
  body.destroy()
  await once(body, 'close')
  lingeringClose(...call)
  assert.equal(answer.writableEnded, true)
})

test('an unfinished request body is drained before the response ends', async () => {
  const body = new PassThrough()
  const answer = new PassThrough()
  lingeringClose(body as unknown as IncomingMessage, answer as unknown as ServerResponse)
  body.write('some')
  assert.equal(answer.writableEnded, false)
  body.end('more')
  await once(body, 'end')
  assert.equal(answer.writableEnded, true)
})

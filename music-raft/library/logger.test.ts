import assert from 'node:assert/strict'
import { test } from 'node:test'
import { loggerFor } from './logger.ts'

test('library: an alarm becomes a warning of the process once, and only without log', (context) => {
  const told: string[] = []
  context.mock.method(process, 'emitWarning', (text: string) => told.push(text))
  for (const log of [loggerFor(undefined), loggerFor(() => undefined)]) {
    for (const text of ['first', 'second']) log.error({ alarm: 'snapshot' }, text)
    log.error('a peer is down')
  }
  assert.deepEqual(told, ['first'])
})

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { causeOfSilence, silenceWords } from './connection.ts'

test('a disconnected web page says "does not answer" of a server on localhost; for other hosts it adds that the network may be down', () => {
  const said = (hostname: string, isOnline: boolean) =>
    silenceWords(causeOfSilence(hostname, isOnline), 'Node 1', '')
  assert.equal(said('localhost', true), 'Node 1 does not answer')
  assert.equal(said('192.168.1.7', false), 'This device has no network')
  assert.match(said('192.168.1.7', true), /it is down, or this device has lost its network$/)
  assert.match(said('127.0.0.1', false), /it is down, or/)
})

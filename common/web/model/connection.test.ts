import assert from 'node:assert/strict'
import { test } from 'node:test'
import { causeOfSilence, silenceWords } from './connection.ts'

test('a web page that cannot reach its server names the user’s network as a possible cause, unless the server is localhost', () => {
  const said = (hostname: string, isOnline: boolean) =>
    silenceWords(causeOfSilence(hostname, isOnline), 'Node 1', '')
  assert.equal(said('localhost', true), 'Node 1 does not answer')
  assert.equal(said('192.168.1.7', false), 'This device has no network')
  assert.match(said('192.168.1.7', true), /it is down, or this device has lost its network$/)
  assert.match(said('127.0.0.1', false), /it is down, or/)
})

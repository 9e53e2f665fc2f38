import assert from 'node:assert/strict'
import { test } from 'node:test'
import { reasonWords } from '../../shell/reason-words.ts'
import type { Moment } from './moment.ts'
import { newTransaction } from './transaction.ts'
import { lineOf } from './words.ts'

const transaction = { ...newTransaction('f47ac10b', 0), filename: 'a.png' }

function line(node: string, what: Moment['what']) {
  return lineOf({ node, start: 'a', sequence: 1, time: 0, what }, transaction)
}

test('gallery: each sent or received 2PC message is described in a sentence that includes its type, such as VoteRequest', () => {
  const asked = { type: 'VoteRequest', from: 'http-node1', to: 'grpc-node1', number: 1 }
  const answered = { type: 'VoteAbort', from: 'grpc-node1', to: 'http-node1', number: 1 }
  assert.deepEqual(
    [
      line('http-node1', { kind: 'message', direction: 'sent', ...asked }),
      line('grpc-node1', { kind: 'message', direction: 'received', ...asked }),
      line('grpc-node1', { kind: 'message', direction: 'sent', ...answered }),
      line('http-node1', { kind: 'message', direction: 'received', ...answered }),
    ],
    [
      'http-node1 asks grpc-node1 for its vote (VoteRequest).',
      'grpc-node1 receives VoteRequest from http-node1.',
      'grpc-node1 votes no (VoteAbort).',
      'http-node1 receives VoteAbort from grpc-node1.',
    ],
  )
})

test('gallery: when an operation fails, a known error code is put into plain words, and a free-text reason is shown unchanged', () => {
  assert.equal(reasonWords('no answer within 2000 ms'), 'no answer within 2000 ms')
  assert.notEqual(reasonWords('PICTURE_LOCKED'), 'PICTURE_LOCKED')
})

test('gallery: a low-level network error such as ECONNREFUSED is shown to the user as "it cannot be reached"', () => {
  for (const reason of [
    'connect ECONNREFUSED 127.0.0.1:50062',
    'connect EHOSTUNREACH ::1:50062',
    'Name resolution failed for target dns:grpc-node2:50051',
    'Received RST_STREAM with code 2',
    'it ended the connection; it may be starting, or want a certificate (TLS_CERT, TLS_KEY and TLS_CA)',
    'ECONNRESET',
    'EAI_AGAIN',
    'constructor',
  ]) {
    assert.equal(reasonWords(reason), 'it cannot be reached', reason)
  }
  assert.equal(reasonWords('no answer within 2000 ms'), 'no answer within 2000 ms')
  assert.equal(reasonWords('OLDER_COPY'), 'older copy')
})

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { coordinatorLogFormatter, participantLogFormatter } from './log-formatter.ts'

const request = { transactionId: 't1', coordinatorId: 'http-node1', filename: 'demo.png' }
const atNode = (rpc: string, peer = 'http-node1') => ({ rpc, node: 'grpc-node1', peer, request })
const fromCoordinator = (rpc: string) => ({ rpc, node: 'http-node1', peer: 'grpc-node1', request })

test('the coordinator logs each 2PC request in the legacy format "Node A sends RPC X to Node B"', () => {
  for (const rpc of ['VoteRequest', 'GlobalCommit', 'GlobalAbort']) {
    const { text, fields } = coordinatorLogFormatter.sends(fromCoordinator(rpc))
    assert.equal(text, `Node http-node1 sends RPC ${rpc} to Node grpc-node1 · t1`)
    const asked = rpc === 'VoteRequest' && { operation: 'delete', details: 'delete demo.png' }
    assert.deepEqual(fields, { transactionId: 't1', filename: 'demo.png', ...asked })
  }
  assert.equal(coordinatorLogFormatter.replies(fromCoordinator('GlobalCommit'), {}), null)
})

test('a participant logs 2PC messages in the legacy format "Phase P of Node A sends RPC X to Phase P of Node B"', () => {
  const vote = participantLogFormatter.receives(atNode('VoteRequest'))
  assert.equal(
    vote.text,
    'Phase Voting of Node grpc-node1 received RPC VoteRequest from Phase Voting of Node http-node1 · t1',
  )
  const replies = [
    ['VoteRequest', { voteGranted: true }, 'Voting', 'VoteCommit'],
    ['VoteRequest', { voteGranted: false }, 'Voting', 'VoteAbort'],
    ['GlobalCommit', { success: true }, 'Decision', 'Ack'],
    ['GlobalAbort', { success: true }, 'Decision', 'Ack'],
  ] as const
  for (const [rpc, reply, phase, name] of replies) {
    assert.equal(
      participantLogFormatter.replies(atNode(rpc), reply)?.text,
      `Phase ${phase} of Node grpc-node1 sends RPC ${name} to Phase ${phase} of Node http-node1 · t1`,
    )
  }
  assert.equal(
    participantLogFormatter.receives(atNode('GlobalCommit')).text,
    'Phase Decision of Node grpc-node1 received RPC GlobalCommit from Phase Decision of Node http-node1 · t1',
  )
})

test('the log line of a no vote gives the reason and names the coordinator, even if the RPC’s caller did not identify itself', () => {
  const no = { voteGranted: false, reason: 'PICTURE_LOCKED' }
  const said = participantLogFormatter.replies(atNode('VoteRequest', 'unknown'), no)?.text ?? ''
  assert.match(said, /to Phase Voting of Node http-node1 · PICTURE_LOCKED · t1$/)
})

test('the log lines of DecisionRequests and their replies are labelled "Phase Decision"', () => {
  const asked = {
    ...atNode('DecisionRequest', 'unknown'),
    request: { ...request, nodeId: 'grpc-node2' },
  }
  assert.equal(
    participantLogFormatter.receives(asked).text,
    'Phase Decision of Node grpc-node1 received RPC DecisionRequest from Phase Decision of Node grpc-node2 · t1',
  )
  assert.equal(
    participantLogFormatter.replies(asked, { decision: 'ABORT' })?.text,
    'Phase Decision of Node grpc-node1 sends RPC DecisionReply ABORT to Phase Decision of Node grpc-node2 · t1',
  )
})

test('the log line for an RPC that is not part of two-phase commit, such as Search, has no 2PC phase label', () => {
  const { text } = participantLogFormatter.receives(atNode('Search', 'unknown'))
  assert.equal(text, 'Node grpc-node1 runs RPC Search called by Node unknown')
  assert.equal(participantLogFormatter.replies(atNode('Search'), {}), null)
  for (const odd of [undefined, null, 'text', 7]) {
    assert.doesNotThrow(() =>
      participantLogFormatter.receives({ ...atNode('VoteRequest'), request: odd }),
    )
  }
})

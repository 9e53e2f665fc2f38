import assert from 'node:assert/strict'
import { test } from 'node:test'
import { defaultFormatter, type LogFormatter, type RpcInfo } from '../rpc/logging.ts'
import { withTap } from './rpc-tap.ts'

const seen: RpcInfo = { rpc: 'AddTrack', node: '1', peer: '2', request: undefined }

test('an observer attached to the RPC logger sees RPCs only while it is enabled, and does not change the log output', () => {
  const shown: string[] = []
  const tap = {
    active: false,
    onRpc: (direction: string, { rpc }: RpcInfo) => void shown.push(`${direction} ${rpc}`),
  }
  const words: Required<Pick<LogFormatter, 'replies'>> & LogFormatter = {
    ...defaultFormatter,
    replies: (_seen, reply) => (reply === null ? null : { text: String(reply) }),
  }
  const formatter = withTap(words, tap)
  const say = () => [
    formatter.sends(seen),
    formatter.receives(seen),
    formatter.replies(seen, 'Ack'),
    formatter.replies(seen, null),
  ]
  const said = say()
  assert.deepEqual(shown, [])
  tap.active = true
  assert.deepEqual(say(), said)
  assert.deepEqual(shown, ['sent AddTrack', 'received AddTrack', 'replied AddTrack'])
  assert.deepEqual(said.slice(0, 3), [
    defaultFormatter.sends(seen),
    defaultFormatter.receives(seen),
    { text: 'Ack' },
  ])
  assert.equal('replies' in withTap(defaultFormatter, tap), false)
})

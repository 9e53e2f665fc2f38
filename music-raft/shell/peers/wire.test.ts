import assert from 'node:assert/strict'
import { test } from 'node:test'
import fc from 'fast-check'
import { loadService } from '../../../common/rpc/proto.ts'
import type { RaftServiceDefinition } from '../../../protos/types/raft/RaftService.ts'
import { raftService, readReply, writeReply } from './wire.ts'

const count = fc.oneof(fc.constant(0), fc.maxSafeNat())
const responses = fc.record({
  type: fc.constant('AppendEntriesResponse' as const),
  from: fc.constant(2),
  to: fc.constant(1),
  sequence: count,
  term: count,
  success: fc.boolean(),
  matchIndex: count,
  conflictIndex: count,
  conflictTerm: count,
  mayLackMembers: fc.boolean(),
  recovering: count,
  cutOff: fc.boolean(),
  hearsCandidate: fc.boolean(),
})

test('an AppendEntries response round-trips, and is compatible with proto-loader’s codec', () => {
  const sender = { id: 2, machine: 'queue', logVersion: 1, clusterId: () => 'cluster' }
  const plain = loadService<RaftServiceDefinition>('raft.proto', 'raft.RaftService')
  const codecs = [raftService.definition.AppendEntries, plain.definition.AppendEntries]
  const codec = fc.constantFrom(...codecs)
  fc.assert(
    fc.property(responses, codec, codec, (response, writer, reader) => {
      const reply = reader.responseDeserialize(
        writer.responseSerialize(writeReply(response, sender)),
      )
      const arrived = readReply('AppendEntries', reply, reply.envelope ?? assert.fail())
      assert.deepEqual(arrived, { ...response })
    }),
  )
})

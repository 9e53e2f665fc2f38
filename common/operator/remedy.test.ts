import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  CorruptLog,
  foreignDataError,
  OlderCopy,
  RestoreUnfinished,
  StorageFailure,
} from '../disk/storage-errors.ts'
import { withRemedy } from './remedy.ts'

test('the message for a fatal disk error suggests an npm or a Docker Compose repair command, depending on which started the node', () => {
  const errors = [
    new CorruptLog('1.log', 7, 'a checksum is wrong'),
    new OlderCopy(),
    new StorageFailure('write failed'),
    foreignDataError('a music node'),
  ]
  for (const error of errors) {
    const byNpm = { NODE_ID: '3', VOTELAB_COMMAND: 'npm run WORD --' }
    assert.match(withRemedy(error, byNpm), /: npm run repair -- raft-node3$/)
    assert.match(
      withRemedy(error, { NODE_NAME: 'grpc-node2', STARTED_BY: 'compose' }),
      /: docker compose stop grpc-node2 && .* votelab repair grpc-node2 && docker compose up -d grpc-node2$/,
    )
  }
  const unfinished = new RestoreUnfinished('/data')
  assert.match(withRemedy(unfinished, { NODE_ID: '1' }), /: votelab restore FILE$/)
  assert.equal(withRemedy(new Error('the port is taken'), { NODE_ID: '1' }), 'the port is taken')
})

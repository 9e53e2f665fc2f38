import assert from 'node:assert/strict'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after } from 'node:test'
import { crc32c } from '@node-rs/crc32'
import fc from 'fast-check'
import { CorruptLog } from '../../common/disk/storage-errors.ts'
import { CodedError } from '../../common/errors.ts'
import { ConfigError } from '../../common/process/config-error.ts'
import { RecordLog } from '../../common/record-log/record-log.ts'
import { MemoryDisk } from '../../common/record-log/test/memory-disk.ts'
import { environmentOf, readable, testDecoder, textOf } from '../../test/support/decoder.ts'
import { readCoordinatorConfig } from '../coordinator/config.ts'
import { readParticipantConfig } from '../participant/config.ts'
import type { DecisionRequest, VoteRequest } from '../protocol/messages.ts'
import { ownerOf } from '../shell/storage/disk.ts'
import { WriteAheadLog } from '../shell/storage/write-ahead-log.ts'
import {
  decisionService,
  decodeDecision,
  decodeDecisionRequest,
  decodeVoteRequest,
  encodeDecision,
  encodeDecisionRequest,
  encodeVoteRequest,
  pictureService,
} from '../shell/wire.ts'

// Everything of two-phase commit that reads bytes from its disk, from other nodes or from people.

const reference = { transactionId: 't1', coordinatorId: 'http-node1' }
const origin = { log: 'a', incarnation: 'b', number: 7 }
const vote: VoteRequest = {
  kind: 'VoteRequest',
  ...reference,
  origin,
  filename: 'é.png',
  operation: { kind: 'upload', size: 9, sha256: 'ab'.repeat(32), uploadTime: 5 },
  to: 'run',
  participants: [
    { name: 'grpc-node1', incarnation: 'run' },
    { name: 'grpc-node2', incarnation: '' },
  ],
}

const { VoteRequest: asked, GlobalCommit: decided } = pictureService.definition

testDecoder('VoteRequest', {
  valid: fc
    .constantFrom<VoteRequest>(vote, { ...vote, operation: { kind: 'like' }, origin: null })
    .map((message) => asked.requestSerialize(encodeVoteRequest(message))),
  decode: (bytes) => {
    const args = readable(asked.requestDeserialize, bytes)
    return args === null ? null : decodeVoteRequest(args, ['grpc-node1'])
  },
  encode: (message) => asked.requestSerialize(encodeVoteRequest(message)),
  refusals: [CodedError],
  words: ['..', '\0', '/', '\u0301'],
})

const decision = {
  kind: 'GlobalCommit' as const,
  ...reference,
  origin,
  filename: 'é.png',
  by: { log: 'a', incarnation: 'b', position: 3 },
}

testDecoder('GlobalCommit', {
  valid: fc.constant(decided.requestSerialize(encodeDecision(decision))),
  decode: (bytes) => {
    const args = readable(decided.requestDeserialize, bytes)
    return args === null ? null : decodeDecision('GlobalCommit', args)
  },
  encode: (message) => decided.requestSerialize(encodeDecision(message)),
  refusals: [CodedError],
})

const decisionRequest: DecisionRequest = {
  ...reference,
  origin,
  from: { name: 'n', incarnation: 'r' },
  to: 'run',
}
const { DecisionRequest: method } = decisionService.definition

testDecoder('DecisionRequest', {
  valid: fc.constant(method.requestSerialize(encodeDecisionRequest(decisionRequest))),
  decode: (bytes) => {
    const args = readable(method.requestDeserialize, bytes)
    return args === null ? null : decodeDecisionRequest(args)
  },
  encode: (message) => method.requestSerialize(encodeDecisionRequest(message)),
  refusals: [CodedError],
})

const JSON_WORDS = ['null', '{', '"sequence":', '"state":', '-1', '1e99', '[]', '0.5']

/** A journal with one record, and what else the disk holds. */
async function wal(record: Uint8Array, checkpoint?: Buffer) {
  const disk = new MemoryDisk()
  const options = { fileSystem: disk, segmentBytes: 4096 }
  const log = await RecordLog.open({ ...options, directory: '/log', onRecord: () => undefined })
  await log.append([record])
  await log.close()
  if (checkpoint !== undefined) disk.put('/log/checkpoint.json', checkpoint)
  const opened = await WriteAheadLog.open('/log', options)
  await opened.wal.close()
  return opened
}

testDecoder('a record of the journal', {
  valid: fc.constant(Buffer.from(JSON.stringify({ type: 'commit', transactionId: 'a' }))),
  decode: async (bytes) => JSON.stringify((await wal(bytes)).records[0]),
  encode: (text) => Buffer.from(text),
  refusals: [CorruptLog],
  words: JSON_WORDS,
  once: [Buffer.from('x')], // a SyntaxError that did not name the file
})

testDecoder('a checkpoint of the journal', {
  valid: fc.constant(withChecksum(Buffer.from('{"sequence":0,"state":{"pictures":[]}}\n'))),
  decode: async (bytes) => (await wal(Buffer.from('{}'), bytes)).snapshot,
  refusals: [CorruptLog],
  words: JSON_WORDS,
  mend: (bytes) => withChecksum(bytes.subarray(9)),
  once: [withChecksum(Buffer.from('null\n'))], // a TypeError that did not name the file
})

/** Behind a line with its checksum. */
function withChecksum(body: Buffer): Buffer {
  return Buffer.concat([Buffer.from(`${crc32c(body).toString(16).padStart(8, '0')}\n`), body])
}

const folder = mkdtempSync(join(tmpdir(), 'decoders-'))
after(() => rmSync(folder, { recursive: true }))

testDecoder('identity.json', {
  valid: fc.constant(Buffer.from('{"name":"a"}')),
  decode: async (bytes) => {
    writeFileSync(join(folder, 'identity.json'), bytes)
    assert.equal((await ownerOf(folder, 'a'))?.name, 'a')
    return true
  },
  refusals: [CorruptLog, ConfigError],
  words: JSON_WORDS,
})

const NODES = 'grpc-node1=a:1,grpc-node2=b:2'
const ADDRESSES = ['=', ',', ':', '65535', ',x=z:9', '[::1]:1', '0', '-1', '1e3', '\0']

testDecoder('the environment of a coordinator', {
  valid: textOf({
    NODE_NAME: 'http-node1',
    HOST: '0.0.0.0',
    PORT: '5000',
    PARTICIPANTS: NODES,
    DATA_DIR: '/data',
    VOTE_TIMEOUT_MS: '50',
    LOG_LEVEL: 'info',
  }),
  decode: (bytes) => readCoordinatorConfig(environmentOf(bytes)),
  refusals: [ConfigError],
  words: ADDRESSES,
})

testDecoder('the environment of a participant', {
  valid: textOf({
    NODE_NAME: 'grpc-node1',
    PORT: '50051',
    PEERS: NODES,
    COORDINATORS: 'http-node1=c:3',
    DATA_DIR: '/data',
    MAX_PICTURE_BYTES: '1000',
    LOG_FORMAT: 'json',
  }),
  decode: (bytes) => readParticipantConfig(environmentOf(bytes)),
  refusals: [ConfigError],
  words: ADDRESSES,
})

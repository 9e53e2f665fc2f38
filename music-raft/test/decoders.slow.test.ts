import assert from 'node:assert/strict'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after } from 'node:test'
import { crc32c } from '@node-rs/crc32'
import fc from 'fast-check'
import { writeIdentity } from '../../common/disk/identity.ts'
import { CorruptLog, StorageFailure } from '../../common/disk/storage-errors.ts'
import { CodedError } from '../../common/errors.ts'
import { ConfigError } from '../../common/process/config-error.ts'
import { MemoryDisk } from '../../common/record-log/test/memory-disk.ts'
import { environmentOf, readable, testDecoder, textOf } from '../../test/support/decoder.ts'
import { fileSource } from '../client/load/file.ts'
import { ListRefused, type Row } from '../lists/decision.ts'
import { openList } from '../lists/list.ts'
import { QueueMachine } from '../queue/queue.ts'
import { crowded } from '../queue/test/model.ts'
import { configurationOf, decodeConfiguration, encodeConfiguration } from '../raft/configuration.ts'
import type { AppendEntries, InstallSnapshot } from '../raft/messages.ts'
import { malformed } from '../raft/validate.ts'
import { readRaftConfig } from '../server/config.ts'
import { decodeCommand, encodeCommand } from '../server/wire/queue-command.ts'
import { encodeSnapshot, SnapshotReader } from '../server/wire/queue-snapshot.ts'
import { decodeEntry, encodeEntry } from '../shell/entry-codec.ts'
import {
  checkEnvelope,
  decodeSnapshotMetadata,
  encodeSnapshotHeader,
  raftService,
  readAppend,
  writeRequest,
} from '../shell/peers/wire.ts'
import { emptyDisk, readIdentity } from '../shell/storage/identity.ts'
import { LogImage } from '../shell/storage/log-image.ts'
import { type ControlRecord, decodeControl, encodeControl } from '../shell/storage/records.ts'
import { SnapshotFile } from '../shell/storage/snapshot-file.ts'
import { listNode } from '../shell/test/sender.ts'

// Everything of a Raft node that reads bytes from its disk, from other nodes or from people.

const JSON_WORDS = ['null', '{}', '[]', '-1', '1e999', '""', 'true', '0.5', '"__proto__":{}']
const count = fc.maxSafeNat()
const members = configurationOf(
  [1, 2].map((id) => ({ id, address: `n${id}:1` })),
  [{ id: 3, address: '[::1]:3' }],
)
const entryBytes = (index: number, text = 'x') =>
  encodeEntry({ term: 1, index, command: 'ADD', data: Buffer.from(text) })

testDecoder('a log entry', {
  valid: fc
    .record({
      term: count.filter((term) => term > 0),
      index: count.filter((index) => index > 0),
      command: fc.constantFrom('ADD', 'NOOP', 'CONFIG', 'A', 'ABCDEFGHIJKLMNOP'),
      data: fc.uint8Array({ maxLength: 40 }),
    })
    .map(encodeEntry),
  decode: (bytes) => {
    const entry = decodeEntry(bytes)
    if (entry === null) return null
    const { term, index, command, data } = entry
    return { term, index, command, data }
  },
  encode: encodeEntry,
  once: [Buffer.from('0801201d', 'hex')], // without a command it was taken, with an empty one refused
})

const controls: readonly ControlRecord[] = [
  { kind: 'hardState', hardState: { currentTerm: 7, votedFor: null, recovering: 0 } },
  { kind: 'hardState', hardState: { currentTerm: 2 ** 53 - 1, votedFor: 3, recovering: 9 } },
  { kind: 'truncate', from: 2 },
  { kind: 'discard', snapshotIndex: 5 },
  { kind: 'release', upTo: 1 },
  { kind: 'cluster', clusterId: '2894e6fd-267d-42d8-9b3e-8c383bed93ce' },
]

testDecoder('a control record of the log', {
  valid: fc.constantFrom(...controls).map(encodeControl),
  decode: decodeControl,
  encode: encodeControl,
})

testDecoder('the records of a log, in their order', {
  valid: fc.constant(
    framed([
      ...controls
        .filter(({ kind }) => kind === 'hardState' || kind === 'cluster')
        .map(encodeControl),
      ...[1, 2, 3].map((index) => entryBytes(index)),
      encodeControl({ kind: 'truncate', from: 2 }),
      ...[2, 3].map((index) => entryBytes(index, 'again')),
    ]),
  ),
  decode: (bytes) => {
    const image = new LogImage('a log')
    for (const [at, record] of unframed(bytes).entries()) image.replay(at + 1, record)
    const indexes = image.takeEntries().map(({ index }) => index)
    const [first = 0] = indexes
    assert.deepEqual(
      indexes,
      indexes.map((_, at) => first + at),
      'entries follow each other',
    )
    if (indexes.length > 0) assert.equal(image.next, first + indexes.length)
    return indexes
  },
  refusals: [CorruptLog, ConfigError],
})

testDecoder('a configuration', {
  valid: fc.constant(encodeConfiguration(members)),
  decode: decodeConfiguration,
  encode: encodeConfiguration,
  words: [...JSON_WORDS, '"voters":', '"id":'],
})

/** The only file of a folder, written by the real code. */
function fileOf(
  path: string,
  write: (disk: MemoryDisk) => Promise<unknown>,
): () => Promise<Buffer> {
  return async () => {
    const disk = new MemoryDisk()
    await write(disk)
    return disk.bytes(path)
  }
}

function diskWith(path: string, bytes: Buffer): MemoryDisk {
  const disk = new MemoryDisk()
  disk.put(path, bytes)
  return disk
}

const identity = { ...emptyDisk(2), hasBegun: true, initialConfiguration: members }
const identityFile = fileOf('/raft/identity.json', (disk) => writeIdentity('/raft', identity, disk))

testDecoder('identity.json', {
  valid: fc.constant(await identityFile()),
  decode: (bytes) => readIdentity('/raft', diskWith('/raft/identity.json', bytes)),
  encode: (value) => fileOf('/raft/identity.json', (disk) => writeIdentity('/raft', value, disk))(),
  refusals: [ConfigError, CorruptLog, StorageFailure],
  words: JSON_WORDS,
})

const snapshotFile = fileOf('/raft/snapshot', async (disk) => {
  const file = await SnapshotFile.open('/raft', disk)
  const point = { lastIncludedIndex: 5, lastIncludedTerm: 2, configuration: members }
  await file.install(await file.write(point, [Buffer.from('a snapshot'), Buffer.from('in two')]))
})

testDecoder('the file of a snapshot', {
  valid: fc.constant(await snapshotFile()),
  decode: async (bytes) => {
    const file = await SnapshotFile.open('/raft', diskWith('/raft/snapshot', bytes))
    let size = 0
    for await (const piece of file.read()) size += piece.length
    assert.equal(size, file.current?.size)
    return size
  },
  refusals: [ConfigError, CorruptLog],
  words: JSON_WORDS,
  // Length and checksum stand before the description they are of.
  mend: (bytes) => {
    if (bytes.length < 8) return bytes
    const length = Math.min(bytes.readUInt32LE(0), bytes.length - 8)
    const mended = Buffer.from(bytes)
    mended.writeUInt32LE(length, 0)
    mended.writeUInt32LE(crc32c(mended.subarray(8, 8 + length)), 4)
    return mended
  },
})

/** In pieces, as another node sends it. */
function restored(bytes: Buffer): QueueMachine {
  const reader = new SnapshotReader()
  for (let at = 0; at < bytes.length; at += 7) reader.push(bytes.subarray(at, at + 7))
  return new QueueMachine(reader.finish())
}

const snapshotOf = (machine: QueueMachine) => Buffer.concat([...encodeSnapshot(machine.snapshot())])

testDecoder('commands of the queue: what is committed is applied by all alike', {
  valid: fc.array(crowded, { maxLength: 8 }).map((commands) => framed(commands.map(encodeCommand))),
  decode: (bytes) => {
    const [one, other] = [new QueueMachine(), new QueueMachine()]
    for (const data of unframed(bytes)) {
      for (const machine of [one, other]) {
        const command = decodeCommand(data, 1)
        if (command !== null) machine.apply(command)
      }
    }
    assert.equal(one.stateHash(), other.stateHash())
    assert.equal(restored(snapshotOf(one)).stateHash(), one.stateHash())
    return one.stateHash()
  },
})

testDecoder('a snapshot of the queue: what is taken from it can be played on', {
  valid: fc.array(crowded, { maxLength: 40 }).map((commands) => {
    const machine = new QueueMachine()
    for (const command of commands) machine.apply(command)
    return snapshotOf(machine)
  }),
  decode: (bytes) => {
    const machine = restored(bytes)
    machine.apply({ identity: null, operation: { kind: 'VOTE', id: '1', up: true } })
    machine.apply({ identity: null, operation: { kind: 'PLAY', maxHistory: 1 } })
    return machine.stateHash()
  },
  refusals: [CorruptLog],
})

const { AppendEntries: append, InstallSnapshot: install } = raftService.definition
const sender = { ...listNode, id: 1, clusterId: () => 'a cluster' }
const parties = { from: 1, to: 2, sequence: 3, term: 4 }
const entries = [6, 7].flatMap((index) => decodeEntry(entryBytes(index)) ?? [])
const appended: AppendEntries = {
  type: 'AppendEntries',
  ...parties,
  prevLogIndex: 5,
  prevLogTerm: 4,
  entries,
  leaderCommit: 5,
  recoveryNonce: 0,
  recoveryBarrier: 0,
  logDigest: { after: 1, sum: 2 ** 32 - 1 },
}

testDecoder('AppendEntries', {
  valid: fc.constant(append.requestSerialize(writeRequest(appended, sender))),
  decode: (bytes) => {
    const args = append.requestDeserialize(bytes)
    const message = readAppend(args, checkEnvelope(args.envelope), listNode.kinds)
    malformed(message.to, message)
    return message
  },
  encode: (message) =>
    append.requestSerialize(writeRequest(message, { ...sender, id: message.from })),
  refusals: [CodedError],
})

const point = { lastIncludedIndex: 5, lastIncludedTerm: 2, size: 10, checksum: 1 }
const installed: InstallSnapshot = {
  type: 'InstallSnapshot',
  ...parties,
  snapshot: { ...point, configuration: members },
}

testDecoder('InstallSnapshot', {
  valid: fc.constant(install.requestSerialize(encodeSnapshotHeader(installed, sender))),
  decode: (bytes): InstallSnapshot | null => {
    const args = readable(install.requestDeserialize, bytes)
    if (args === null) return null
    const { from, to, sequence } = checkEnvelope(args.envelope)
    const snapshot = decodeSnapshotMetadata(args.snapshot)
    const message = { ...installed, from, to, sequence, term: args.term, snapshot }
    malformed(message.to, message)
    return message
  },
  encode: (message) =>
    install.requestSerialize(encodeSnapshotHeader(message, { ...sender, id: message.from })),
  refusals: [CodedError],
})

const ADDRESSES = ['=', ',', ':', '1=', '65535', ',1=z:9', '[::1]:1', '0', '-1', '1e3', '\0']

testDecoder('the environment of a node', {
  valid: textOf({
    NODE_ID: '1',
    PEERS: '1=a:50050,2=b:50050,3=[::1]:50050',
    DATA_DIR: '/data',
    HOST: '0.0.0.0',
    PORT: '50051',
    HTTP_PORT: '8080',
    JOIN: 'false',
    LOG_FORMAT: 'json',
    HEARTBEAT_INTERVAL_MS: '1000',
    SNAPSHOT_ENTRIES: '10',
    ADMIN_TOKEN: 'secret-token',
    ELECTION_TIMEOUT_MIN_MS: '1500',
    ELECTION_TIMEOUT_MAX_MS: '3000',
  }),
  decode: (bytes) => {
    const config = readRaftConfig(environmentOf(bytes))
    const ids = config.members.map(({ id }) => id)
    assert(ids.includes(config.id) && new Set(ids).size === ids.length)
    assert(config.peerPort >= 1 && config.peerPort <= 65_535)
    assert(config.electionTimeoutMinTicks > config.heartbeatTicks)
    assert(config.electionTimeoutMaxTicks > config.electionTimeoutMinTicks)
    return config
  },
  refusals: [ConfigError],
  words: ADDRESSES,
})

const folder = mkdtempSync(join(tmpdir(), 'decoders-'))
after(() => rmSync(folder, { recursive: true }))

testDecoder('a CSV file of tracks', {
  valid: fc.constant(Buffer.from('id,title,artist,duration\n1,"a ""b""",c,7\r\n2,,"d,\n",0\n')),
  decode: async (bytes) => {
    const file = join(folder, 'tracks.csv')
    writeFileSync(file, bytes)
    const rows: Row[] = []
    const list = await openList(fileSource(file))
    for await (const row of list.rows) rows.push(row)
    list.close()
    for (const [at, { number, track: found, problem }] of rows.entries()) {
      assert.equal(number, at + 1)
      assert.equal(found === null, problem !== '')
    }
    return rows
  },
  refusals: [ListRefused],
  words: ['"', ',', '\r\n', '\n', 'id', '""', '\ufeff', 'duration'],
  once: [Buffer.from('<"')], // csv-parse names the error of a quote inside a field unlike its others
})

/** Each behind a byte with its length. */
function framed(records: readonly Uint8Array[]): Buffer {
  return Buffer.concat(records.flatMap((bytes) => [Buffer.of(bytes.length), bytes]))
}

function unframed(bytes: Buffer): Buffer[] {
  const records: Buffer[] = []
  for (let at = 0; at < bytes.length; at += 1 + (bytes[at] ?? 0)) {
    records.push(bytes.subarray(at + 1, at + 1 + (bytes[at] ?? 0)))
  }
  return records
}

// What the real code of a node says about a disk. The model asks here, so that it does not merely confirm the operator's
// own rules. The answers for all logs of the model are collected once.
import assert from 'node:assert/strict'
import { systemClock } from '../../../common/clock.ts'
import { CorruptLog, OlderCopy } from '../../../common/disk/storage-errors.ts'
import { createLogger } from '../../../common/process/logger.ts'
import { MemoryDisk } from '../../../common/record-log/test/memory-disk.ts'
import { type LogPosition, NOOP } from '../../raft/messages.ts'
import { RaftNode } from '../../raft/node.ts'
import { discoverCluster } from '../../shell/bootstrap.ts'
import { encodeEntry } from '../../shell/entry-codec.ts'
import { LostWriteDetector } from '../../shell/lost-writes.ts'
import { checkMembership } from '../../shell/peers/membership-check.ts'
import { NOTHING_KNOWN, RollbackDetector } from '../../shell/rollback-detector.ts'
import { dataFolder } from '../../shell/storage/data-folder.ts'
import { emptyDisk, type Identity } from '../../shell/storage/identity.ts'
import { readSurvivor } from '../survivor.ts'
import { configOf, oldDisk } from './disks.ts'

/** The last entries that a log of the model can have. Its node is in the term of that entry. */
export const POSITIONS = {
  none: { term: 0, index: 0 },
  first: { term: 1, index: 3 },
  second: { term: 1, index: 5 },
  third: { term: 1, index: 9 },
  /** A leader was elected that lacks a write. */
  rewritten: { term: 2, index: 6 },
} as const satisfies Record<string, LogPosition>
export type Position = keyof typeof POSITIONS
const ALL = Object.keys(POSITIONS) as Position[]

const { log } = createLogger({ node: '0', level: 'silent', format: 'json' })
const { initialConfiguration } = configOf('/any')
const fail = (error: unknown) => assert.fail(String(error))

async function table<T>(ask: (a: Position, b: Position) => T | Promise<T>) {
  const answers = {} as Record<Position, Record<Position, T>>
  for (const a of ALL) {
    answers[a] = {} as Record<Position, T>
    for (const b of ALL) answers[a][b] = await ask(a, b)
  }
  return answers
}

/** Whether a node starts on a disk with this damage. */
async function opens(file: RegExp | null): Promise<boolean> {
  const fileSystem = new MemoryDisk()
  await oldDisk('/no-such-place', { fileSystem, snapshotAt: 5 })
  for (const path of fileSystem.paths.filter((each) => file?.test(each))) {
    const bytes = Buffer.from(fileSystem.bytes(path))
    if (bytes.length > 100) bytes.writeUInt8(bytes.readUInt8(100) ^ 1, 100)
    fileSystem.put(path, bytes)
  }
  const folder = await dataFolder('/no-such-place', fileSystem)
  return readSurvivor(folder, { id: 1 }, fileSystem).then(Boolean, (error) => {
    assert(error instanceof CorruptLog)
    return false
  })
}

export const OPENS = {
  sound: await opens(null),
  'damaged-log': await opens(/\.log$/),
  'damaged-snapshot': await opens(/snapshot$/),
}

function detector(id: number, own: Position, heard: Identity['heard'], other?: RollbackDetector) {
  const position = POSITIONS[own]
  const identity = { ...emptyDisk(id), disk: `disk${id}`, heard }
  const storage = { position: own === 'none' ? null : position, clusterId: 'c' }
  return new RollbackDetector({
    disk: { directory: '/no-such-place', identity, storage } as never,
    fileSystem: undefined,
    peers: {
      position: async (_to, _timeout, asked) =>
        (asked && ((await other?.handlePosition(id, asked, false)) as never)) ?? null,
    },
    clock: systemClock,
    status: () => ({ configuration: initialConfiguration, lastApplied: position.index }),
    fatal: fail,
  })
}

/** `[own][known]`: whether a node with this log ends when it meets one that remembers that position of it. */
export const ENDS_AS_OLDER_COPY = await table((own, known) => {
  const witness = detector(2, 'third', { 1: { ...POSITIONS[known], disk: 'disk1', replaced: [] } })
  return detector(1, own, {}, witness)
    .checkAtStartup()
    .then(
      () => false,
      (error) => error instanceof OlderCopy || fail(error),
    )
})

/** `[committed][leader]`: whether a node that has seen this entry committed finds it missing in a leader's log. */
export const FINDS_LOST_WRITE = await table((committed, leader) => {
  const own = POSITIONS[committed]
  const { term, index } = POSITIONS[leader]
  const member = {
    identity: { ...emptyDisk(1), committed: own } as Identity,
    updateIdentity: (fields: Partial<Identity>) => void Object.assign(member.identity, fields),
    saveIdentity: async () => undefined,
  }
  const deps = { member, position: () => own, isMember: () => true, log, fatal: () => undefined }
  return !new LostWriteDetector(deps).admits({
    ...{ type: 'AppendEntries', from: 2, to: 1, term, sequence: 1, entries: [] },
    ...{ prevLogTerm: term, prevLogIndex: index, leaderCommit: 0 },
    ...{ recoveryNonce: 0, recoveryBarrier: 0 },
  })
})

/** `[voter][candidate]`. A voter without entries has lost its disk. */
export const GRANTS_VOTE = await table((voter, candidate) => {
  const { term, index } = POSITIONS[voter]
  const entries = Array.from({ length: index }, (_, at) => {
    const entry = { index: at + 1, term, command: NOOP, data: new Uint8Array() }
    return { ...entry, encoded: encodeEntry(entry) }
  })
  const lostDisk = voter === 'none'
  const hardState = lostDisk ? null : { currentTerm: term, votedFor: null, recovering: 0 }
  const restart = { hardState, snapshot: null, entries, initialConfiguration, lostDisk }
  const core = new RaftNode({ id: 1, random: () => 0.5, encodeEntry }, restart)
  const last = POSITIONS[candidate]
  const asked = { lastLogTerm: last.term, lastLogIndex: last.index, leadershipTransfer: true }
  const envelope = { from: 2, to: 1, term: 3, sequence: 1 }
  core.step({
    kind: 'receive',
    message: { type: 'RequestVote', ...envelope, ...asked, preVote: false },
  })
  const { send = [], sendNow = [] } = core.ready() ?? {}
  return [...send, ...sendNow].some((it) => it.type === 'RequestVoteResponse' && it.voteGranted)
})

const heardClusters = new Map<string, boolean>()

/** Whether a node of this cluster takes messages of that one. */
export function listensTo(own: string, other: string): boolean {
  const key = `${own} ${other}`
  let listens = heardClusters.get(key)
  if (listens !== undefined) return listens
  const nothing = () => undefined
  const membership = { id: 1, clusterId: () => own, isMember: () => true }
  try {
    checkMembership(
      { ...membership, adoptCluster: nothing, noteLogVersion: nothing },
      { from: 2, to: 1, clusterId: other, logVersion: 1, sequence: 1 },
      true,
    )
    listens = true
  } catch {
    listens = false
  }
  heardClusters.set(key, listens)
  return listens
}

async function discovery(clusters: number, empty: number): Promise<'joins' | 'begins' | 'waits'> {
  const answers = [...['a', 'b'].slice(0, clusters), ...Array<string>(empty).fill('')]
  const round = new AbortController()
  const peers = {
    position: async (id: number) => {
      const clusterId = answers[id - 2]
      if (clusterId === undefined) return null
      const isEmpty = clusterId === ''
      const position = { clusterId, lastIndex: Number(!isEmpty), term: 0, hasNoWrites: isEmpty }
      return { ...position, ...NOTHING_KNOWN, absentAt: 0 }
    },
  }
  // It writes this line after a first round without a result.
  const waiting = Object.assign(Object.create(log), { info: () => round.abort() })
  const { voters } = initialConfiguration
  const { clusterId } = await discoverCluster(1, voters, peers, systemClock, waiting, round.signal)
  if (round.signal.aborted) return 'waits'
  return clusterId === '' ? 'begins' : 'joins'
}

/** `[clusters][empty]`: what a node with an empty disk does if it hears of 0, 1 or more clusters, and of empty nodes. */
export const DISCOVERY = await Promise.all(
  [0, 1, 2].map((clusters) => Promise.all([0, 1, 2, 3, 4].map((n) => discovery(clusters, n)))),
)

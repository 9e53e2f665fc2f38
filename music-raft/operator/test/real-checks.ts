// What the real code of a node says about a disk. The model asks here, so that it does not merely confirm the operator's
// own rules. The answers for all logs of the model are collected once.
import assert from 'node:assert/strict'
import { systemClock } from '../../../common/clock.ts'
import { CorruptLog, OlderCopy } from '../../../common/disk/storage-errors.ts'
import { createLogger } from '../../../common/process/logger.ts'
import { MemoryDisk } from '../../../common/record-log/test/memory-disk.ts'
import { RaftLog } from '../../raft/log.ts'
import { type Entry, type LogPosition, NOOP } from '../../raft/messages.ts'
import { RaftNode } from '../../raft/node.ts'
import { discoverCluster } from '../../shell/bootstrap/discover-cluster.ts'
import { encodeEntry } from '../../shell/entry-codec.ts'
import { LostWriteDetector } from '../../shell/integrity/lost-writes.ts'
import { NOTHING_KNOWN, StaleDiskDetector } from '../../shell/integrity/stale-disk-detector.ts'
import { checkMembership } from '../../shell/peers/membership-check.ts'
import { dataFolder } from '../../shell/storage/data-folder.ts'
import { emptyDisk, type Identity } from '../../shell/storage/identity.ts'
import { IdentityFile } from '../../shell/storage/identity-file.ts'
import type { RaftStorage } from '../../shell/storage/raft-storage.ts'
import { listNode } from '../../shell/test/sender.ts'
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
const EMPTY_NODE = {
  ...NOTHING_KNOWN,
  clusterId: '',
  lastIndex: 0,
  term: 0,
  hasNoWrites: true,
  absentAt: 0,
}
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

function identityFile(fields: Partial<Identity>, id: number): IdentityFile {
  const identity = { ...emptyDisk(id), disk: `disk${id}`, ...fields }
  const disk = { directory: '/no-such-place', identity, storage: { clusterId: 'c' } as RaftStorage }
  const file = new IdentityFile(disk, undefined, fail)
  void file.close()
  return file
}

function detector(id: number, own: Position, heard: Identity['heard'], other?: StaleDiskDetector) {
  return new StaleDiskDetector({
    identity: identityFile({ heard }, id),
    storage: { position: own === 'none' ? null : POSITIONS[own], clusterId: 'c' },
    peers: {
      position: async (_to, _timeout, asked) =>
        asked && other
          ? { ...EMPTY_NODE, ...(await other.handlePosition(id, asked, false)) }
          : null,
    },
    clock: systemClock,
    fatal: fail,
  })
}

function entriesUpTo(position: Position): Entry[] {
  const { term, index } = POSITIONS[position]
  return Array.from({ length: index }, (_, at) => {
    const entry = { index: at + 1, term, command: NOOP, data: new Uint8Array() }
    return { ...entry, encoded: encodeEntry(entry) }
  })
}

/** `[own][known]`: whether a node with this log ends when it meets one that remembers that position of it. */
export const ENDS_AS_OLDER_COPY = await table((own, known) => {
  const witness = detector(2, 'third', { 1: { ...POSITIONS[known], disk: 'disk1', replaced: [] } })
  return detector(1, own, {}, witness)
    .checkAtStartup(() => ({
      configuration: initialConfiguration,
      lastApplied: POSITIONS[own].index,
    }))
    .then(
      () => false,
      (error) => error instanceof OlderCopy || fail(error),
    )
})

/** `[committed][leader]`: whether a node that has seen this entry committed finds it missing in a leader's log. */
export const FINDS_LOST_WRITE = await table((committed, leader) => {
  const own = POSITIONS[committed]
  const { term, index } = POSITIONS[leader]
  const detector = new LostWriteDetector({
    member: {
      id: 1,
      log: new RaftLog(POSITIONS.none, entriesUpTo(committed)),
      raft: { commitIndex: own.index },
      loop: { lastApplied: own.index },
      leadership: { term: own.term, leaderId: null },
      membership: { isMember: () => true },
    },
    identity: identityFile({ committed: own }, 1),
    log,
    clock: systemClock,
    fatal: () => undefined,
  })
  detector.started()
  return !detector.admits({
    ...{ type: 'AppendEntries', from: 2, to: 1, term, sequence: 1, entries: [] },
    ...{ prevLogTerm: term, prevLogIndex: index, leaderCommit: 0 },
    ...{ recoveryNonce: 0, recoveryBarrier: 0 },
  })
})

/** `[voter][candidate]`. A voter without entries has lost its disk. */
export const GRANTS_VOTE = await table((voter, candidate) => {
  const { term } = POSITIONS[voter]
  const entries = entriesUpTo(voter)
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
  const membership = { ...listNode, id: 1, clusterId: () => own, isMember: () => true }
  try {
    checkMembership(
      {
        ...membership,
        adoptCluster: nothing,
        noteLogVersion: nothing,
        noteCommonLogVersion: nothing,
      },
      {
        from: 2,
        to: 1,
        clusterId: other,
        logVersion: 1,
        commonLogVersion: 1,
        sequence: 1,
        machine: listNode.machine,
      },
      true,
    )
    listens = true
  } catch {
    listens = false
  }
  heardClusters.set(key, listens)
  return listens
}

const MAX_SIZE = 7

function upTo(length: number): number[] {
  return [...Array(length).keys()]
}

async function discovery(
  size: number,
  clusters: number,
  empty: number,
): Promise<'joins' | 'begins' | 'waits'> {
  const answers = [...['a', 'b'].slice(0, clusters), ...Array<string>(empty).fill('')]
  const round = new AbortController()
  const peers = {
    position: async (id: number) => {
      const clusterId = answers[id - 2]
      if (clusterId === undefined) return null
      const isEmpty = clusterId === ''
      return { ...EMPTY_NODE, clusterId, lastIndex: Number(!isEmpty), hasNoWrites: isEmpty }
    },
  }
  // It writes this line after a first round without a result.
  const waiting = Object.assign(Object.create(log), { info: () => round.abort() })
  const voters = upTo(size).map((at) => ({ id: at + 1, address: `node${at + 1}:50050` }))
  const { clusterId } = await discoverCluster(1, voters, peers, systemClock, waiting, round.signal)
  if (round.signal.aborted) return 'waits'
  return clusterId === '' ? 'begins' : 'joins'
}

/** `[size - 1][clusters][empty]`: what a node with an empty disk does if it hears of 0, 1 or more clusters, and of empty nodes. */
export const DISCOVERY = await Promise.all(
  upTo(MAX_SIZE).map((others) =>
    Promise.all(
      [0, 1, 2].map((clusters) =>
        Promise.all(upTo(others + 1).map((n) => discovery(others + 1, clusters, n))),
      ),
    ),
  ),
)

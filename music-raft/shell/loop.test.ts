import assert from 'node:assert/strict'
import { describe, type TestContext, test } from 'node:test'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { CodedError } from '../../common/errors.ts'
import { eventually } from '../../test/support/child.ts'
import type { Message, SnapshotMetadata } from '../raft/messages.ts'
import type { Save } from '../raft/ready.ts'
import { PromiseFilter } from './integrity/promise-filter.ts'
import type { ReadyLoopDependencies } from './loop.ts'
import { PendingRequests } from './requests/pending-requests.ts'
import { add, ListMachine } from './test/list-machine.ts'
import { newCore, openLoop, quickDisk, voters } from './test/open-loop.ts'

/** A disk on which every write ends when the test says so. */
class SlowDisk {
  readonly saves: { readonly group: readonly Save[]; finish(): void }[] = []
  readonly released: number[] = []
  chunks: readonly Uint8Array[] = []

  readonly storage: ReadyLoopDependencies<number>['storage'] = {
    save: (group) => new Promise((resolve) => this.saves.push({ group, finish: resolve })),
    release: async (index) => void this.released.push(index),
    snapshot: quickDisk.snapshot,
  }
}

function opened(
  t: TestContext,
  {
    snapshotPieces = [] as readonly Uint8Array[],
    tickMs = 5,
    onSend = (_message: Message): void => undefined,
  } = {},
) {
  const disk = new SlowDisk()
  const sent: Message[] = []
  const machine = new ListMachine()
  const read = async function* () {
    yield* snapshotPieces
  }
  const { loop, events } = openLoop(t, {
    core: newCore(0.999),
    tickMs,
    storage: { ...disk.storage, snapshot: { ...disk.storage.snapshot, read } },
    machine,
    peers: {
      send: (message) => {
        sent.push(message)
        onSend(message)
      },
    },
  })
  const finish = async () => {
    await eventually('a save is on its way', (see) => see(disk.saves).length > 0)
    disk.saves.shift()?.finish()
    await nextTurn()
  }
  return { loop, disk, sent, events, machine, finish }
}

const envelope = (from: number, term: number, sequence: number) => ({ from, to: 1, term, sequence })
const settle = async () => {
  for (let i = 0; i < 5; i += 1) await nextTurn()
}

function vote(from: number, term: number): Message {
  const last = { lastLogIndex: 0, lastLogTerm: 0 }
  return {
    ...envelope(from, term, 1),
    type: 'RequestVote',
    ...last,
    preVote: false,
    leadershipTransfer: false,
  }
}

function append(prevLogIndex: number, ids: readonly string[], leaderCommit: number): Message {
  return {
    ...envelope(2, 1, prevLogIndex + 1),
    type: 'AppendEntries',
    prevLogIndex,
    prevLogTerm: prevLogIndex === 0 ? 0 : 1,
    leaderCommit,
    entries: ids.map((id, place) => add(prevLogIndex + 1 + place, 1, id)),
    recoveryNonce: 0,
    recoveryBarrier: 0,
  }
}

/** Both other nodes vote for it. Its first entry is then in memory and not on disk. */
async function elect({
  loop,
  sent,
  events,
  finish,
}: Pick<ReturnType<typeof opened>, 'loop' | 'sent' | 'events' | 'finish'>): Promise<void> {
  const asked = (preVote: boolean) => (message: Message) =>
    message.type === 'RequestVote' && message.preVote === preVote
  const answer = (request: Message | undefined, preVote: boolean) => {
    assert(request !== undefined)
    const { to: from, term, sequence } = request
    const message: Message = {
      ...envelope(from, term, sequence),
      type: 'RequestVoteResponse',
      preVote,
      voteGranted: true,
    }
    loop.submit({ kind: 'receive', message })
  }
  await eventually('it asks for pre-votes', (see) => see(sent).some(asked(true)))
  answer(sent.find(asked(true)), true)
  await finish()
  answer(sent.find(asked(false)), false)
  await eventually('it leads', (see) => see(events).some(({ kind }) => kind === 'becameLeader'))
}

describe('the Raft loop orders disk writes, messages and applies', () => {
  test('a vote is sent only after it is on disk', async (t) => {
    const { loop, sent, finish } = opened(t)
    loop.submit({ kind: 'receive', message: vote(2, 1) })
    await settle()
    assert.deepEqual(sent, [])
    await finish()
    assert.deepEqual(
      sent.map(({ type, to }) => [type, to]),
      [['RequestVoteResponse', 2]],
    )
  })

  test('a node acknowledges and applies an entry only after it is on disk', async (t) => {
    const { loop, sent, machine, finish } = opened(t)
    loop.submit({ kind: 'receive', message: append(0, ['a', 'b'], 2) })
    await settle()
    assert.deepEqual([sent.length, machine.list.length], [0, 0])
    await finish()
    assert.deepEqual([sent.length, machine.list.length], [1, 2])
  })

  test('changes that arrive during a save are batched into the next save', async (t) => {
    const { loop, disk, sent, finish } = opened(t)
    loop.submit({ kind: 'receive', message: append(0, ['a'], 0) })
    await settle()
    for (let i = 1; i <= 20; i += 1) {
      loop.submit({ kind: 'receive', message: append(i, [`t${i}`], 0) })
      await nextTurn()
    }
    assert.equal(disk.saves.length, 1)
    await finish()
    assert.equal(sent.length, 1)
    assert.equal(disk.saves.length, 1, 'one write for all twenty')
    assert.equal(disk.saves[0]?.group.flatMap(({ entries }) => entries).length, 20)
    await finish()
    assert.equal(sent.length, 21)
  })

  test('a leader whose disk hangs still sends heartbeats, and can transfer leadership', async (t) => {
    const { loop, disk, sent, events, finish } = opened(t)
    loop.start()
    await elect({ loop, sent, events, finish })
    const beats = () => sent.filter(({ type }) => type === 'AppendEntries').length
    // The write of its first entry never ends. Its followers answer, so only the disk is at fault.
    let answered = 0
    const answering = setInterval(() => {
      for (const message of sent.slice(answered)) {
        answered += 1
        if (message.type !== 'AppendEntries') continue
        const { to: from, term, sequence, prevLogIndex, entries } = message
        const matchIndex = prevLogIndex + entries.length
        const none = { conflictIndex: 0, conflictTerm: 0, recovering: 0 }
        const reply: Message = {
          ...envelope(from, term, sequence),
          type: 'AppendEntriesResponse',
          success: true,
          matchIndex,
          ...none,
        }
        loop.submit({ kind: 'receive', message: reply })
      }
    }, 2)
    t.after(() => clearInterval(answering))
    await eventually('the write has hung for a while', (see) => see(loop.savingTicks) > 40)
    loop.submit({ kind: 'handOver', reason: 'diskStalled', abstainTicks: 0 })
    await eventually('it hands over', (see) => see(sent).some(({ type }) => type === 'TimeoutNow'))
    clearInterval(answering)
    assert(beats() > 4, 'heartbeats do not wait for the disk')
    assert.equal(loop.status.role, 'follower')
    assert(events.some((event) => event.kind === 'roleChanged' && event.reason === 'diskStalled'))
    for (const { finish: end } of disk.saves) end()
    const stopped = loop.stop()
    await eventually('it stops', async () => {
      for (const { finish: end } of disk.saves) end()
      return Promise.race([stopped.then(() => true), nextTurn(false)])
    })
  })

  test('§10.2.1 the leader sends entries before it writes them to its own disk, and stop() waits for that write', async (t) => {
    const begun: number[] = []
    let stop: Promise<void> | null = null
    const parts = opened(t, {
      onSend: ({ type }) => {
        if (type !== 'AppendEntries') return
        // This runs at the end of the turn. The sockets send their messages only after that.
        queueMicrotask(() => {
          begun.push(parts.disk.saves.length)
          stop ??= parts.loop.stop()
        })
      },
    })
    parts.loop.start()
    await elect(parts)
    // Heartbeats may follow.
    assert.deepEqual(begun.slice(0, 2), [0, 0], 'to each follower, and nothing is written yet')
    await parts.finish()
    await stop
  })

  test('a follower discards its log and acknowledges InstallSnapshot only once the installation is saved to disk', async (t) => {
    const snapshotPieces = [Buffer.from(JSON.stringify(Array(9).fill('t')))]
    const [bytes = Buffer.of()] = snapshotPieces
    const { loop, disk, sent, machine, finish } = opened(t, { snapshotPieces })
    loop.submit({ kind: 'receive', message: append(0, ['old'], 1) })
    await settle()
    await finish()
    assert.equal(machine.list.length, 1)
    const snapshot: SnapshotMetadata = {
      lastIncludedIndex: 9,
      lastIncludedTerm: 1,
      size: bytes.length,
      checksum: 7,
      configuration: { voters, learners: [] },
    }
    const message: Message = { ...envelope(2, 1, 50), type: 'InstallSnapshot', snapshot }
    loop.submit({ kind: 'receive', message })
    await settle()
    assert.deepEqual([disk.released, sent.length], [[], 1], 'nothing before it is saved')
    await finish()
    await eventually('it is restored', (see) => see(machine.list).length === 9)
    await settle()
    assert.deepEqual(disk.released, [9])
    assert.equal(loop.status.lastApplied, 9)
    loop.submit({ kind: 'receive', message: append(9, ['after'], 10) })
    await settle()
    await finish()
    assert.equal(machine.list.length, 10)
  })
})

test('while a disk write is stuck, at most 1,000 Raft responses wait for it, and the oldest are dropped', async (t) => {
  const { loop, sent, finish } = opened(t, { tickMs: 100_000 })
  loop.start()
  loop.submit({ kind: 'receive', message: vote(2, 1) })
  // During the first 10 ms of a write, the loop waits for it (group commit), and the core keeps the responses.
  await eventually('the write counts as stuck', (see) => see(loop.savingForMs) > 50)
  for (let asked = 0; asked < 1500; asked += 1) {
    loop.submit({ kind: 'receive', message: { ...vote(3, 1), sequence: asked } })
    if (asked % 100 === 0) await settle()
  }
  await settle()
  await finish()
  await settle()
  assert.equal(sent.length, 1000)
  assert.equal(sent.at(-1)?.sequence, 1499)
  await loop.stop()
})

test('a client write that is already in the log fails with OUTCOME_UNKNOWN if the node stops while restoring a snapshot', async (t) => {
  const snapshot = { lastIncludedIndex: 5, lastIncludedTerm: 1 }
  const nothing = { sendNow: [], save: null, send: [], apply: [], releaseTo: null, events: [] }
  const accepted = { kind: 'accepted', requestId: 1, index: 6, term: 2 }
  const owed = [
    { ...nothing, restore: snapshot, answers: [] },
    { ...nothing, restore: null, answers: [accepted] },
  ]
  const core = {
    step: () => undefined,
    ready: () => owed.shift() ?? null,
    status: () => ({}),
    idleTicks: 0,
  }
  const requests = new PendingRequests<number>(60_000, 10)
  const { loop } = openLoop(t, {
    core: core as unknown as ReadyLoopDependencies<number>['core'],
    tickMs: 1000,
    requests,
    machine: { apply: () => 0, restore: () => new Promise(() => undefined) },
  })
  const write = requests.open(loop.submit, (requestId) => {
    return { kind: 'propose', requestId, command: 'ADD', data: Buffer.alloc(0) }
  })
  await settle()
  requests.rejectAll(new CodedError('STOPPING'))
  await assert.rejects(write, { code: 'OUTCOME_UNKNOWN' })
})

test('observers see only what leaves a node whose directory is displaced', async (t) => {
  const [seen, sent]: [Message[], Message[]] = [[], []]
  const { loop } = openLoop(t, {
    core: newCore(0.999),
    tickMs: 1000,
    promises: new PromiseFilter({ isDisplaced: true }),
    peers: { send: (message) => void sent.push(message) },
    observers: [{ sent: (message) => void seen.push(message) }],
  })
  loop.start()
  for (const message of [vote(2, 1), append(0, ['a'], 0)]) loop.submit({ kind: 'receive', message })
  await eventually('it has responded', (see) => see(sent).length > 0)
  assert.deepEqual(
    sent.map((message) => 'matchIndex' in message && message.matchIndex),
    [0],
  )
  assert.deepEqual(seen, sent)
})

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { CodedError } from '../../common/errors.ts'
import { sentenceOf } from '../../common/sequence/words.ts'
import { gather } from '../../common/traces/gather.ts'
import { KEPT_AT_ONCE } from '../../common/traces/sampler.ts'
import type { Outcome } from '../queue/outcome.ts'
import { ADD, client, Replica, VOTE } from '../queue/test/support.ts'
import { CONFIG, type Entry, type Message } from '../raft/messages.ts'
import type { Save } from '../raft/ready.ts'
import { Tracers } from '../server/traces/tracers.ts'
import type { Observer } from '../shell/observer.ts'
import { findWrite } from './find-write.ts'
import { raftSequence } from './sequence.ts'

const entryAt = (index: number, command = 'PLAY', term = 1): Entry => ({
  index,
  term,
  command,
  data: new Uint8Array(),
  encoded: new Uint8Array(),
})

/** Three nodes with the shipped tracers. Node 1 leads. */
function cluster() {
  const clock = { now: 0, setBack: 0 }
  const wallTime = () => 1e9 + clock.now - clock.setBack
  const nodes = ['1', '2', '3'].map(
    (node) => new Tracers({ node, wallTime, monotonicTime: () => clock.now }),
  )
  const at = (id: number, tell: (observer: Observer) => void) =>
    nodes[id - 1]?.observers.forEach(tell)
  const send = (message: Message, arrives: boolean) => {
    at(message.from, (each) => each.sent?.(message))
    if (arrives) at(message.to, (each) => each.received?.(message))
  }
  let sequence = 0
  const offer = (entry: Entry, to: number, arrives = true) => {
    sequence += 1
    const before = {
      prevLogIndex: entry.index - 1,
      prevLogTerm: 1,
      leaderCommit: 0,
      recoveryNonce: 0,
      recoveryBarrier: 0,
    }
    send(
      { type: 'AppendEntries', from: 1, to, term: 1, sequence, entries: [entry], ...before },
      arrives,
    )
  }
  const replicate = (entry: Entry, from: number, outcome?: Outcome) => {
    offer(entry, from)
    const result = {
      success: true,
      matchIndex: entry.index,
      conflictIndex: 0,
      conflictTerm: 0,
      recovering: 0,
    }
    send({ type: 'AppendEntriesResponse', from, to: 1, term: 1, sequence, ...result }, true)
    at(from, (each) => each.applied?.(entry, outcome))
  }
  const write = (entry: Entry, followers = [2, 3]) => {
    clock.now += 0.01
    at(1, (each) => each.appended?.([entry], []))
    for (const id of followers) replicate(entry, id)
    at(1, (each) => each.applied?.(entry))
  }
  const refuse = (id: number) => {
    clock.now += 1
    const asked = {
      ...entryAt(0),
      method: 'PlayNext',
      brief: true,
      isIdempotent: false,
      triedFrom: 0,
    }
    const call = nodes[id - 1]?.calls.around(() => Promise.reject(new CodedError('NO_LEADER')))
    return assert.rejects(async () => call?.(asked, 1000))
  }
  const draw = async (which = '') => {
    const sources = nodes.map(({ store }) => ({
      node: store.node,
      read: async () => store.read('write'),
    }))
    const found = findWrite(await gather(sources, 'write', [], wallTime), which)
    if ('missing' in found) return found.missing
    const drawn = raftSequence(found)
    return [drawn.title, ...drawn.rows.map((row) => sentenceOf(row, drawn)), ...drawn.remarks].join(
      '\n',
    )
  }
  return { clock, at, offer, replicate, write, refuse, draw }
}

test('after the clock is set back the next write is the latest, and so is a refused one', async () => {
  const { clock, write, refuse, draw } = cluster()
  write(entryAt(1))
  clock.setBack = 3_600_000
  write(entryAt(2), [2])
  assert.match(await draw(), /^Write of log\[2\]/)
  assert.doesNotMatch(await draw(), /started since/)
  clock.setBack *= 2
  await refuse(3)
  assert.match(await draw(), /^Write without a known entry.*Answer · NO_LEADER/s)
  write(entryAt(3))
  assert.match(await draw(), /^Write of log\[3\]/)
})

test('a write that only a follower has kept is not the latest if its leader has kept one, or a later one was applied', async () => {
  const storeOnFollower = ({ clock, at }: ReturnType<typeof cluster>, entry: Entry) => {
    clock.now += 10
    const message = { type: 'AppendEntries', from: 1, to: 3, term: 1, entries: [entry] }
    at(3, (each) => each.received?.(message as unknown as Message))
    at(3, (each) => each.saved?.([{ entries: [entry] } as unknown as Save]))
  }
  for (const [whole, fragment, latest] of [
    [entryAt(1), entryAt(2), 1],
    [entryAt(2, 'PLAY', 2), entryAt(1), 2],
    [entryAt(1), entryAt(2, 'PLAY', 2), 2], // its leader may have crashed
  ] as const) {
    const nodes = cluster()
    nodes.write(whole, [2])
    storeOnFollower(nodes, fragment)
    assert.match(await nodes.draw(), new RegExp(`^Write of log.${latest}`))
  }
})

test('a trace remembers only the latest 64 requests that a peer has not answered', async () => {
  for (const [requests, isKept] of [
    [64, true],
    [65, false],
  ] as const) {
    const { clock, at, offer, write, draw } = cluster()
    write(entryAt(1), [])
    clock.now += 60_000
    for (let sent = 0; sent < requests; sent += 1) offer(entryAt(1), 3, false)
    const first = { type: 'AppendEntriesResponse', from: 3, to: 1, term: 1, sequence: 1 } as const
    const refusal = {
      success: false,
      matchIndex: 0,
      conflictIndex: 1,
      conflictTerm: 0,
      recovering: 0,
    }
    at(1, (each) => each.received?.({ ...first, ...refusal }))
    assert.equal((await draw()).includes('Node 1 to Node 3'), isKept)
  }
})

test('the foot says that later writes were not kept exactly while that is so', async () => {
  const { clock, write, draw } = cluster()
  for (let index = 1; index <= KEPT_AT_ONCE; index += 1) write(entryAt(index))
  assert.doesNotMatch(await draw(), /sample/)
  write(entryAt(KEPT_AT_ONCE + 1))
  assert.match(await draw(), /log\[40\].*Later writes were not kept/s)
  clock.now += 1000
  write(entryAt(KEPT_AT_ONCE + 2))
  assert.doesNotMatch(await draw(), /sample/)
})

test('a node that has left a write out of its sample is not blamed', async () => {
  const { offer, write, draw } = cluster()
  for (let times = 0; times < KEPT_AT_ONCE; times += 1) offer(entryAt(1), 3)
  write(entryAt(2))
  assert.match(await draw(), /may have taken part/)
  assert.doesNotMatch(await draw(), /kept no event|Later/)
})

test('a follower that catches up an hour later is drawn with both ends, without the attempts before', async () => {
  const { clock, offer, replicate, write, draw } = cluster()
  write(entryAt(1), [2])
  assert.match(await draw(), /Node 3 has kept no event/)
  clock.now += 3_600_000
  for (let times = 0; times < 300; times += 1) offer(entryAt(1), 3, false)
  replicate(entryAt(1), 3)
  assert.match(await draw(), /Node 1 to Node 3.*Node 3 to Node 1.*Node 3: applies/s)
  assert.doesNotMatch(await draw(), /unknown\)|kept/)
})

test('a change of members is drawn only if its index is asked for', async () => {
  const { write, draw } = cluster()
  write(entryAt(1, CONFIG))
  assert.match(await draw(), /^No write is kept/)
  write(entryAt(2))
  write(entryAt(3, CONFIG))
  assert.match(await draw(), /^Write of log\[2\]/)
  assert.match(await draw('3'), /^Write of log\[3\]: CONFIG/)
})

test('an entry is not drawn as applied when another one is applied at its index', async () => {
  const { at, offer, draw } = cluster()
  offer(entryAt(1), 2)
  at(2, (each) => each.applied?.(entryAt(1, 'NOOP', 2)))
  assert.match(await draw('1'), /AppendEntries/)
  assert.doesNotMatch(await draw('1'), /applies/)
})

test('only an entry that the session table has answered is drawn as without effect', async () => {
  const queue = new Replica()
  const request = (requestId: number) => ({ clientId: client(1), requestId })
  const cases: readonly (readonly [Outcome, string])[] = [
    [queue.do(ADD('a')), ''],
    [queue.do(VOTE('not queued'), request(1)), ''],
    [queue.do(VOTE('a'), { ...request(2), triedAgo: 3 }), ''],
    [queue.do(VOTE('a'), request(2)), 'a duplicate without effect'],
    [queue.do(VOTE('a'), request(1)), 'a refused request without effect'],
    [queue.do(VOTE('b'), request(2)), 'a refused request without effect'],
    [
      queue.do(VOTE('a'), { clientId: client(2), requestId: 1, triedAgo: 1e9 }),
      'a refused request without effect',
    ],
  ]
  for (const [outcome, words] of cases) {
    const { write, replicate, draw } = cluster()
    const entry = entryAt(1, 'REPEAT')
    // Only node 3 reports the fact, and its report holds for all nodes.
    write(entry, [2])
    replicate(entry, 3, outcome)
    const lines = (await draw('1')).split('\n').filter((line) => /^Write of|applies/.test(line))
    const marks = lines.map((line) => /a [a-z ]+ without effect/.exec(line)?.[0] ?? '')
    assert.deepEqual(marks, [words, words, words, words], outcome.code)
  }
})

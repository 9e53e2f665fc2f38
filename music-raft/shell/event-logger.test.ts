import assert from 'node:assert/strict'
import { test } from 'node:test'
import { createLogger, type Logger } from '../../common/process/logger.ts'
import { loggerFor } from '../library/logger.ts'
import { EventLogger } from './event-logger.ts'
import { raftFormatter } from './peers/log-formatter.ts'

function lines(): { log: Logger; printed: string[] } {
  const printed: string[] = []
  const log = { warn: (line: string) => printed.push(line), info: (line: unknown) => line }
  return { log: log as unknown as Logger, printed }
}

const ignored = (from: number) =>
  ({ kind: 'messageIgnored', from, type: 'RequestVote', reason: 'absurd term' }) as const

test('log lines about ignored Raft messages are rate-limited', () => {
  const { log, printed } = lines()
  let now = 0
  const logger = new EventLogger(log, 1, { now: () => now })
  logger.event(ignored(9))
  assert.deepEqual(printed, ['Node 1 ignores RequestVote from Node 9 · absurd term'])
  // For more than a minute there is a message every millisecond, with many names. That gives one line a second.
  for (let i = 0; i < 65_000; i += 1) {
    now += 1
    logger.event(ignored(i))
  }
  assert(printed.length > 10 && printed.length <= 70, `${printed.length} lines`)
  const counted = printed.map((line) => Number(/ignored (\d+) others/.exec(line)?.[1] ?? 0))
  const untold = 65_001 - printed.length - counted.reduce((sum, each) => sum + each, 0)
  assert(untold < 10_000, `${untold} neither told nor counted yet`)
  now += 10_000
  logger.event(ignored(9))
  assert.match(printed.at(-1) ?? '', /, and ignored \d+ others since it last said so$/)
})

function written(format: 'pretty' | 'json', write: (log: Logger) => void): string[] {
  const printed: string[] = []
  const destination = { write: (line: string) => printed.push(line.trimEnd()) }
  write(createLogger({ node: '5', level: 'info', format, destination }).log)
  return format === 'json' ? printed : printed.map((line) => line.replace(/^\S+ INFO {2}/, ''))
}

const entry = (index: number) => ({
  index,
  term: 2,
  command: 'ADD',
  data: new Uint8Array(),
  encoded: new Uint8Array(),
})
const response = {
  type: 'AppendEntriesResponse',
  from: 5,
  to: 1,
  term: 2,
  sequence: 7,
  matchIndex: 0,
  conflictTerm: 0,
  recovering: 0,
} as const

function replicate(log: Logger): void {
  const logger = new EventLogger(log, 5)
  logger.appended([entry(3)])
  logger.appended([entry(4), entry(5), entry(6)])
  logger.event({ kind: 'committed', index: 3, term: 2, storedOn: [1, 4, 5] })
  logger.event({ kind: 'committed', index: 4, term: 2 })
  logger.sent({ ...response, success: true, conflictIndex: 0 })
  logger.sent({ ...response, success: false, conflictIndex: 3 })
}

test('a leader logs what it appends and commits, and a follower why it rejects entries', () => {
  assert.deepEqual(written('pretty', replicate), [
    'Node 5 Leader appended log[3] · ADD, term 2',
    'Node 5 Leader appended log[6] · 3 entries from log[4] on, term 2',
    'Node 5 Advanced commit_index -> 3 · stored on 1, 4 and 5',
    'Node 5 rejects AppendEntries from Node 1 · my log ends at log[2]',
  ])
})

test('a user of the library gets none of the lines about single entries', () => {
  const printed: string[] = []
  replicate(loggerFor((_level, line) => printed.push(line)))
  assert.deepEqual(printed, [])
})

test('a node that becomes a follower logs why, and whom it follows if it knows', () => {
  const printed = written('pretty', (log) => {
    const logger = new EventLogger(log, 5)
    const change = { kind: 'roleChanged', role: 'follower' } as const
    logger.event({ ...change, term: 3, leaderId: 2, reason: 'leaderFound' })
    logger.event({ ...change, term: 4, leaderId: null, reason: 'higherTerm' })
    logger.event({ kind: 'leaderChanged', term: 4, leaderId: 1 })
  })
  assert.deepEqual(printed, [
    'Node 5 Transition to FOLLOWER term=3 · §3.4 there is a leader, follows Node 2',
    'Node 5 Transition to FOLLOWER term=4 · §3.3 a higher term began',
    'Node 5 follows Node 1 in term 4',
  ])
})

test('only an election that a leader has asked for is logged as a leadership transfer', () => {
  const printed = written('pretty', (log) => {
    const logger = new EventLogger(log, 5)
    for (const asked of [{ onRequest: true }, {}] as const) {
      logger.received({ type: 'TimeoutNow', from: 1, to: 5, term: 2, sequence: 0, ...asked })
      logger.event({
        kind: 'roleChanged',
        role: 'candidate',
        term: 3,
        leaderId: null,
        reason: 'transfer',
      })
    }
  })
  assert.deepEqual(printed, [
    'Node 5 Transition to CANDIDATE term=3 · on request, without a pre-vote',
    'Node 5 Transition to CANDIDATE term=3 · leadership transfer (§3.10)',
  ])
})

test('the details of a line follow its text, but in JSON they are fields and leave msg as it was', () => {
  const write = (log: Logger) => {
    const request = { term: 3, preVote: true, lastLogIndex: 3, lastLogTerm: 2 }
    const { text, fields } = raftFormatter.sends({
      rpc: 'RequestVote',
      node: '5',
      peer: '1',
      request,
    })
    log.info({ ...fields }, text)
    new EventLogger(log, 5).event({ kind: 'electionTimeout', term: 2 })
  }
  assert.deepEqual(written('pretty', write), [
    'Node 5 sends RPC RequestVote to Node 1 · pre-vote for term 3, last log[3] of term 2',
    'Node 5 Election Timeout. Becoming CANDIDATE. · a pre-vote comes first',
  ])
  const [vote, timeout] = written('json', write).map((line) => JSON.parse(line))
  assert.deepEqual(
    [vote.msg, vote.preVote, vote.lastLogIndex],
    ['Node 5 sends RPC RequestVote to Node 1', true, 3],
  )
  assert.equal(timeout.msg, 'Node 5 Election Timeout. Becoming CANDIDATE.')
})

test('a failed pre-vote is logged as no election, in plain text and in JSON', () => {
  const write = (log: Logger) => {
    const logger = new EventLogger(log, 5)
    const change = { kind: 'roleChanged', term: 2, leaderId: null } as const
    for (const roles of [['preCandidate'], ['preCandidate', 'candidate']] as const) {
      for (const role of roles) logger.event({ ...change, role, reason: 'electionTimeout' })
      logger.event({ ...change, role: 'follower', reason: 'lost' })
    }
  }
  const lines = (format: 'pretty' | 'json') =>
    written(format, write).filter((line) => line.includes('FOLLOWER'))
  const expected = ['its pre-vote failed, so it began no election', 'the election was lost'].map(
    (why) => `Node 5 Transition to FOLLOWER term=2 · ${why}`,
  )
  assert.deepEqual(lines('pretty'), expected)
  assert.deepEqual(
    lines('json').map((line) => JSON.parse(line).msg),
    expected,
  )
})

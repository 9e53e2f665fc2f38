import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Message } from '../../music-raft/raft/messages.ts'
import { RaftNode } from '../../music-raft/raft/node.ts'
import type { Input } from '../../music-raft/raft/ready.ts'
import { figure8 } from '../lessons/figure-8.ts'
import { freeCommit } from '../lessons/free-commit.ts'
import { freeRaft } from '../lessons/free-raft.ts'
import { inDoubt } from '../lessons/in-doubt.ts'
import { throwAway } from '../lessons/throw-away.ts'
import { raftCourse } from '../raft/course.ts'
import type { RaftLesson } from '../raft/lesson.ts'
import type { Details } from '../run/details.ts'
import { Lines } from '../run/lines.ts'
import { Run } from '../run/run.ts'
import { fuzz } from '../run/search.ts'
import { sentAt } from '../world/flight.ts'
import { Random } from '../world/random.ts'
import { played } from './follow.ts'
import { commit, kept, openRaft, raft, repeated } from './recorded/shown.ts'

const SEEDS = Array.from({ length: 12 }, (_, index) => index + 1)

const shown = ({ groups }: Details): Record<string, string> =>
  Object.fromEntries(
    groups.flatMap(({ facts }) =>
      facts.map(({ name, value, columns }) => [name, columns?.flat().join(' ') ?? value]),
    ),
  )

/** A request, and the state of the core just before it got it. `terms` has the term of each index. */
interface Received {
  readonly request: Message
  readonly term: number
  readonly votedFor: number | null
  readonly terms: readonly number[]
}

/** A run with random faults. What each core received is noted apart from the code of the lab. */
function wildRun(base: RaftLesson, seed: number) {
  const received = new Map<string, Received[]>()
  class Tapped extends RaftNode {
    override step(input: Input): void {
      if (input.kind === 'receive' && !input.message.type.endsWith('Response')) {
        const { message: request } = input
        const { currentTerm: term, votedFor, lastIndex } = this.status()
        const terms = Array.from({ length: lastIndex + 1 }, (_, index) => this.log.term(index) ?? 0)
        const key = `${request.from} ${request.to} ${request.sequence}`
        received.set(key, [...(received.get(key) ?? []), { request, term, votedFor, terms }])
      }
      super.step(input)
    }
  }
  const course = raftCourse(Tapped, {})
  const lesson = { ...base, seed }
  const run = new Run({ lesson, bug: null, actions: [] }, course.protocol(lesson, null))
  run.advanceTo(lesson.begin + 2_000)
  fuzz(course, run, new Random(seed, 'details').next, run.now + 20_000)
  return { run, received, recording: run.world.recording }
}

const runs = SEEDS.flatMap((seed) => [freeRaft, figure8].map((lesson) => wildRun(lesson, seed)))

test('lab: over seeds, the menu of a Raft message shows the fields that the core sent', () => {
  const PAPER = {
    RequestVote: ['term', 'candidateId', 'lastLogIndex', 'lastLogTerm'],
    RequestVoteResponse: ['term', 'voteGranted'],
    AppendEntries: ['term', 'leaderId', 'prevLogIndex', 'prevLogTerm', 'entries', 'leaderCommit'],
    AppendEntriesResponse: ['term', 'success'],
  } as Record<string, string[]>
  for (const { recording } of runs) {
    for (const flight of recording.flights) {
      const { message } = flight
      const { entries, ...fields } = shown(raft.messageDetails(flight, recording))
      const sent = { ...message, candidateId: message.from, leaderId: message.from }
      for (const name of PAPER[message.type] ?? []) assert.ok(name in { ...fields, entries }, name)
      for (const [name, value] of Object.entries(fields)) {
        assert.equal(value, `${sent[name as keyof typeof sent]}`, name)
      }
      assert.ok(raft.pill(message).title.includes(`(${message.type.replace('Response', ' r')}`))
      if (message.type !== 'AppendEntries') continue
      assert.deepEqual(
        [...(entries ?? '').matchAll(/^(\d+): .*, term (\d+)$/gm)].map((found) => found.slice(1)),
        message.entries.slice(-4).map(({ index, term }) => [`${index}`, `${term}`]),
      )
    }
  }
})

/** Each phrase of a comparison, and the words that must stand in its gaps. */
function phrasesOf({ request, term, votedFor, terms }: Received): [RegExp, unknown[]][] {
  const order = (theirs: number, mine = 0) => [theirs, theirs > mine ? 'higher' : 'lower', mine]
  const stale: [RegExp, unknown[]] = [
    /its term (\d+) is (\w+) than my (\d+)/,
    order(request.term, term),
  ]
  const last = terms.length - 1
  if (request.type === 'RequestVote') {
    const { lastLogIndex, lastLogTerm, to } = request
    return [
      stale,
      [/its last term (\d+) is (\w+) than my (\d+)/, order(lastLogTerm, terms[last])],
      [/its last index (\d+) is (\w+) than my (\d+)/, order(lastLogIndex, last)],
      [/both (\d+), and its last index (\d+) is the same/, [terms[last], last]],
      [
        /in term (\d+), I voted for (.*) already/,
        [term, votedFor === to ? 'myself' : `node ${votedFor}`],
      ],
    ]
  }
  assert(request.type === 'AppendEntries')
  const { prevLogIndex, prevLogTerm } = request
  return [
    stale,
    [/I have entry (\d+) of term (\d+)/, [prevLogIndex, terms[prevLogIndex]]],
    [
      /no entry (\d+) of term (\d+)\. My log ends at index (\d+)/,
      [prevLogIndex, prevLogTerm, last],
    ],
    [
      /no entry (\d+) of term (\d+)\. Mine is of term (\d+)/,
      [prevLogIndex, prevLogTerm, terms[prevLogIndex]],
    ],
  ]
}

test('lab: over seeds, each vote and each rejection shows the core’s verdict, and operands from before its step', () => {
  const seen = new Set<string>()
  for (const { recording, received } of runs) {
    for (const flight of recording.flights) {
      const { message } = flight
      const [before, duplicate] =
        received.get(`${message.to} ${message.from} ${message.sequence}`) ?? []
      if (!message.type.endsWith('Response') || before === undefined || duplicate) continue
      const why = raft.messageDetails(flight, recording).decision?.why ?? ''
      if (message.type === 'RequestVoteResponse') {
        assert.match(why, message.voteGranted ? /^Granted: / : /^Refused: /)
      } else if (message.type === 'AppendEntriesResponse' && 'entries' in before.request) {
        const accepted = before.request.entries.length === 0 ? /^$/ : /^Accepted: /
        assert.match(why, message.success ? accepted : /^Rejected: /)
      }
      for (const [phrase, expected] of phrasesOf(before)) {
        const found = phrase.exec(why)
        if (found === null) continue
        assert.deepEqual(found.slice(1), expected.map(String), why)
        seen.add(phrase.source)
      }
    }
  }
  assert.equal(seen.size, 8, [...seen].join('\n'))
})

test('lab: over seeds, a leader is said to commit exactly when its core does, and counts only disks that answered', () => {
  const verdicts = new Set<string>()
  for (const { recording } of runs) {
    const { events, flights } = recording
    const said: string[] = []
    for (const timed of events) {
      if (timed.event.kind !== 'counted') continue
      const { text = '', why = '' } = raft.words(timed, recording) ?? {}
      const index = Number(/at index (\d+)/.exec(text)?.[1])
      const [, count, names = ''] = /on (\d) of 5 disks \(nodes? (.*?)\)/.exec(why) ?? []
      const { term, log, commitIndex } =
        recording.moment(timed.node, timed.at)?.view ?? assert.fail()
      const holders = names.split(/, | and /).map((id) => `n${id}`)
      assert.equal(holders.length, Number(count), why)
      for (const holder of holders.filter((each) => each !== timed.node)) {
        const hasAnswered = flights.some(
          ({ from, end, message }) =>
            from === holder &&
            end?.arrived === true &&
            end.at <= timed.at &&
            message.type === 'AppendEntriesResponse' &&
            message.term === term &&
            message.matchIndex >= index,
        )
        assert.ok(hasAnswered, `${holder}: ${why}`)
      }
      const old = /but of term (\d+), and this is term (\d+)/.exec(why)
      if (old !== null) assert.deepEqual(old.slice(1), [`${log[index - 1]?.term}`, `${term}`])
      const isCommit = why.startsWith('Committed: ')
      assert.equal(holders.length >= 3, isCommit || old !== null, why)
      if (isCommit) said.push(`${timed.node} ${index}`)
      assert.ok(!isCommit || commitIndex >= index, why)
      verdicts.add(`${isCommit} ${old !== null}`)
    }
    const done = events.flatMap(({ at, node, event }) => {
      const { role, term } = recording.moment(node, at)?.view ?? {}
      const isOwn = event.kind === 'committed' && role === 'leader' && event.term === term
      return isOwn ? `${node} ${event.index}` : []
    })
    // A leader that is killed during a save has decided, but not yet told its event.
    assert.deepEqual(
      done.filter((each) => !said.includes(each)),
      [],
    )
  }
  assert.equal(verdicts.size, 3)
})

test('lab: in the replay of a real cluster, every vote and every rejection has its comparison', async () => {
  const { recording } = repeated(openRaft(await kept('leader-killed.recording')))
  const answers = recording.flights.filter(
    ({ message }) =>
      message.type === 'RequestVoteResponse' ||
      (message.type === 'AppendEntriesResponse' && !message.success),
  )
  assert.ok(answers.length > 4)
  for (const flight of answers) {
    assert.match(raft.messageDetails(flight, recording).decision?.why ?? '', /^\w+: /)
  }
})

test('lab: in Figure 8, the menus show why the entry on three disks is not committed, and why node 5 wins', () => {
  const { world, done } = played(raft, figure8)
  const { recording } = world
  const [spread = 0, , , won = 0] = done
  const counted = recording.events.findLast(
    ({ at, event }) => at <= spread && event.kind === 'counted',
  )
  const leader = raft.nodeDetails('n1', recording, counted?.at ?? 0)
  assert.deepEqual(shown(leader), {
    currentTerm: '4',
    votedFor: '1',
    log: '1: song A, term 1\n2: song B, term 2\n3: ★ (no-op), term 4',
    role: 'leader',
    commitIndex: '0',
    lastApplied: '0',
    nextIndex: 'node 2 4 node 3 4 node 4 2 node 5 3',
    matchIndex: 'node 2 2 node 3 2 node 4 0 node 5 0',
  })
  assert.match(
    leader.decision?.why ?? '',
    /^Not committed: on 3 of 5 .* term 2, and this is term 4/,
  )
  const vote = raft.nodeDetails('n2', recording, won).decision
  assert.match(vote?.why ?? '', /^Granted: its last term 3 is higher than my 2/)
  assert.equal(vote?.rule?.term, 'election restriction')
  const [disk, memory] = raft.nodeDetails('n1', recording, won).groups
  assert.deepEqual(
    [disk?.facts.length, memory?.facts.length],
    [3, 0],
    'a crash keeps only the disk',
  )
})

test('lab: the lesson about log repair shows nextIndex going back, one rejection at a time', () => {
  const lines = new Lines(raft, played(raft, throwAway)).all()
  const steps = lines.flatMap(({ text }) => /for node 1 goes back (.*)\./.exec(text)?.[1] ?? [])
  assert.deepEqual(steps, ['from 7 to 6', 'from 6 to 4'])
})

test('lab: over seeds, a participant that sends a yes shows its prepare record on disk and its lock in memory', () => {
  let yeses = 0
  for (const seed of SEEDS) {
    const lesson = { ...freeCommit, seed }
    const run = new Run({ lesson, bug: null, actions: [] }, commit.protocol(lesson, null))
    fuzz(commit, run, new Random(seed, 'details').next, 15_000)
    const { recording } = run.world
    for (const flight of recording.flights) {
      const { message, from } = flight
      const fields = shown(commit.messageDetails(flight, recording))
      if (message.kind !== 'Vote') continue
      assert.equal(fields['voteGranted'], `${message.vote.granted}`)
      const isFirst = recording.events.some(
        ({ at, node, event }) =>
          at === sentAt(flight) && node === from && event.kind === 'prepared',
      )
      if (!message.vote.granted || !isFirst) continue
      const record = `${fields['transactionId']} prepare`
      const [earlier, now] = [1, 0].map((ms) =>
        shown(commit.nodeDetails(from, recording, sentAt(flight) - ms)),
      )
      assert.ok(
        earlier?.['being written']?.includes(record) && !earlier['records']?.includes(record),
      )
      assert.ok(now?.['records']?.includes(record))
      assert.match(earlier?.['locks'] ?? '', new RegExp(`by ${fields['transactionId']}\\b`))
      yeses += 1
    }
  }
  assert.ok(yeses > 10, `${yeses} votes`)
})

test('lab: whenever the coordinator wakes, each line of doubt says who answered what, and the end is called presumed abort', () => {
  const reasons: string[] = []
  for (let wait = 0; wait < 5_000; wait += 250) {
    const { actions } = played(commit, inDoubt)
    const later = actions.map((each) =>
      each.kind === 'start' ? { ...each, at: each.at + wait } : each,
    )
    const run = new Run(
      { lesson: inDoubt, bug: null, actions: later },
      commit.protocol(inDoubt, null),
    )
    run.advanceTo(run.now + 10_000)
    const lines = new Lines(commit, run).all()
    reasons.push(
      ...lines.filter(({ text }) => text.includes('is in doubt')).map(({ why = '' }) => why),
    )
    const ends = lines.filter(({ text }) => text.endsWith('keeps the sun.'))
    assert.equal(ends.length, 3)
    assert.equal(ends[0]?.rule?.term, 'presumed abort')
    // The others may hear it from that node before the coordinator answers them.
    for (const { text, why = '', rule } of ends) {
      assert.match(why, /\(presumed abort\)/)
      const isFromPeer = text.includes('asked node')
      assert.equal(rule?.term, isFromPeer ? 'cooperative termination' : 'presumed abort', text)
    }
  }
  for (const why of reasons)
    assert.match(why, /^The coordinator .*( Node \d is in doubt too\.){2}$/)
  assert.ok(reasons.some((why) => why.includes('only when a handshake')))
})

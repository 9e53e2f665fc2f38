import assert from 'node:assert/strict'
import { readdir } from 'node:fs/promises'
import { test } from 'node:test'
import type { Part } from '../../../common/recording/format.ts'
import { RequestWords } from '../../raft/requests.ts'
import { kindWord } from '../../raft/songs.ts'
import { ALL, kept, openCommit, openRaft, repeated, SAMPLES } from './shown.ts'

test('checked-in recordings of real cluster runs replay identically on the current code and violate no invariant', async () => {
  const names = (await readdir(SAMPLES)).filter((name) => name.endsWith('.recording'))
  assert.ok(names.length >= 2)
  for (const name of names) {
    const recording = await kept(name)
    const isRaft = recording.parts[0]?.part === 'raft'
    const { why } = repeated(isRaft ? openRaft(recording) : openCommit(recording))
    assert.match(why, ALL, name)
  }
})

/** grpc-node1 votes yes and is killed. A restarted coordinator tells it the commit, before the handshake. */
const ofRelease = () => kept('../lab/test/recorded/970b523b.recording')

test('lab: a trace recorded by an older release, in which a restarted coordinator delivers a commit, replays to its end', async () => {
  assert.match(repeated(openCommit(await ofRelease())).why, ALL)
})

test('lab: a recording of old release c5c72d9b that contains automatic leadership transfers replays to its end', async () => {
  const file = await kept('../lab/test/recorded/c5c72d9b-hand-overs.recording')
  const { why, recording } = repeated(openRaft(file))
  assert.match(why, ALL)
  assert.match(JSON.stringify(recording.events), /diskStalled.*unreachable.*commitStalled/)
})

test('lab: a trace recorded by an older release, in which a Raft node loses its disk, replays to its end', async () => {
  const file = await kept('../lab/test/recorded/c5c72d9b-lost-disk.recording')
  assert.match(repeated(openRaft(file)).why, ALL)
})

test('lab: a recorded 2PC run replays to its end even if one participant’s trace stops right after its yes vote', async () => {
  const recording = await ofRelease()
  const first = recording.parts.find(({ node }) => node === 'grpc-node1') ?? assert.fail()
  const vote = first.turns.findLastIndex(([, , , outputs]) => outputs.includes('vote commit'))
  const cut = { ...first, turns: first.turns.slice(0, vote + 1) }
  const parts = recording.parts.map((part) => (part === first ? cut : part))
  assert.match(repeated(openCommit({ ...recording, parts })).why, ALL)
})

test('lab: a replay that diverges from the recording reports where and how', async () => {
  const recording = await kept('leader-killed.recording')
  const isTimeout = ([, , , answer]: Part['turns'][number]) => answer[0] === 'electionTimeout'
  const parts = recording.parts.map((part) => {
    const at = part.turns.findIndex(isTimeout)
    const turns = part.turns.map((turn, place): Part['turns'][number] =>
      place === at ? [turn[0], turn[1], turn[2], ['dances']] : turn,
    )
    return { ...part, turns }
  })
  assert.match(
    repeated(openRaft({ ...recording, parts })).why,
    /^From here on, this version .+ did: n\d “electionTimeout” instead of “dances”/,
  )
})

test('lab: despite clock skew between recorded nodes, no message is replayed as arriving before it was sent', async () => {
  const recording = await kept('leader-killed.recording')
  const shown = (hours: readonly number[]) => {
    const parts = recording.parts.map((part) => ({
      ...part,
      wallTime: part.wallTime + (hours[Number(part.node)] ?? 0) * 3_600_000,
    }))
    const { why, recording: seen } = repeated(openRaft({ ...recording, parts }))
    assert.match(why, ALL)
    assert.equal(seen.power.length, 2)
    const arrived = seen.flights.filter(({ end }) => end?.arrived === true).length
    return { arrived, until: seen.real?.until ?? 0 }
  }
  const [same, other] = [shown([]), shown([0, 0, 2, -1, 0.01])]
  assert.ok(same.arrived > 50)
  assert.equal(other.arrived, same.arrived)
  assert.ok(Math.abs(other.until - same.until) < 1000)
})

test('lab: if one node’s recorded trace was cut off by its size limit, the replay ends at that point and says why', async () => {
  const recording = await kept('leader-killed.recording')
  const parts = recording.parts.map((part) =>
    part.node === '2' ? { ...part, turns: part.turns.slice(0, 3), isFull: true } : part,
  )
  const { why, recording: seen } = repeated(openRaft({ ...recording, parts }))
  assert.match(why, /^The recording ends here, because n2 had no room/)
  assert.deepEqual(seen.power, [])
})

test('lab: the replay of a recorded run describes client requests in plain words, such as "a vote for the song with the id 7"', () => {
  const words = new RequestWords()
  const told = (command: string, text = '') => words.of({ command, text })?.what
  assert.equal(told('ADD', 'Hey, Jude'), 'song Hey, Jude')
  assert.equal(
    told('ADDS', 'One, Two, '.repeat(500)),
    `a list of songs (${'One, Two, '.repeat(4)}…)`,
  )
  assert.equal(told('VOTE', '7'), 'a vote for the song with the id 7')
  assert.equal(told('REPEAT', '7'), 'a request about 7')
  assert.equal(told('PLAY'), 'the request to play the next song')
  assert.equal(told('PLAYTRACK', '7'), 'the request to play the song with the id 7')
  assert.deepEqual([told('NOOP'), told('CHECK')], [undefined, undefined])
})

test('lab: a REPEAT entry is not called a retry, because its request may only have waited in an outage', () => {
  const words = new RequestWords()
  const song = { command: 'REPEAT', text: 'Hey, Jude', details: { operation: 'ADD' } }
  assert.deepEqual(words.of(song), { what: 'song Hey, Jude', adds: 'one' })
  assert.equal(words.of({ command: 'REPEAT', text: '' })?.what, 'a request')
  assert.equal(kindWord('REPEAT'), 'request')
})

test('lab: a node missing from a recording causes no false invariant violation', async () => {
  const recording = await kept('in-doubt.recording')
  const parts = recording.parts.filter(({ node }) => node !== 'grpc-node2')
  assert.equal(parts.length, recording.parts.length - 1)
  repeated(openCommit({ ...recording, parts, missing: ['grpc-node2'] }))
})

test('lab: a recorded participant is not said to guess if the part of the coordinator that answered is missing', async () => {
  const recording = await kept('in-doubt.recording')
  const parts = recording.parts.filter(({ part }) => part !== 'coordinator')
  const { events } = repeated(
    openCommit({ ...recording, parts, missing: ['http-node1'] }),
  ).recording
  assert.equal(events.filter(({ event }) => 'asked' in event && event.asked).length, 3)
})

test('lab: the answer to a repeated question arrives before the recorded participant acts on it', async () => {
  const { events, flights } = repeated(openCommit(await kept('in-doubt.recording'))).recording
  const aborts = events.filter(({ event }) => 'asked' in event && event.asked)
  const answers = flights.filter(({ message }) => 'answer' in message && message.answer === 'abort')
  assert.equal(aborts.length, 3)
  assert.deepEqual(
    answers.map(({ to, end }) => [to, end?.at, end?.arrived]),
    aborts.map(({ node, at }) => [node, at, true]),
  )
})

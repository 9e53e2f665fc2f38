import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Recording } from '../../../common/recording/format.ts'
import { logLines, shownPictures } from '../../commit/shelves.ts'
import { freePlay } from '../../lessons/all.ts'
import { oneNo } from '../../lessons/one-no.ts'
import { chaptersOf, openingOf, skipIdleTime } from '../../run/chapters.ts'
import { Lines } from '../../run/lines.ts'
import { readLink } from '../../run/link.ts'
import { Run } from '../../run/run.ts'
import { momentWords } from '../../run/time-words.ts'
import { played } from '../follow.ts'
import { commit, kept, openCommit, openRaft, raft, repeated } from './shown.ts'

const music = await kept('leader-killed.recording')
const pictures = await kept('in-doubt.recording')
/** The node that leads first, and is killed. It has two parts. */
const KILLED = '3'

function told(recording: Recording) {
  const run = openRaft(recording)
  const seen = repeated(run).recording
  const lines = new Lines(raft, run).all()
  return {
    seen,
    lines,
    story: lines.map(({ text }) => text).join('\n'),
    chapters: chaptersOf(raft, seen),
  }
}

test('lab: a replay’s table of contents lists elections, node stops and restarts, and playback starts just before the leader is killed', () => {
  const { seen, chapters } = told(music)
  const [kill, election] = chapters.filter(({ title }) => /stops|term 2/.test(title))
  assert.deepEqual(
    chapters.map(({ title }) => title).filter((title) => !title.startsWith('Song')),
    [
      'Election: node 3 wins term 1',
      'Node 3 stops',
      'Election: node 4 wins term 2',
      'Node 3 starts again',
      'The recording ends',
    ],
  )
  assert(kill !== undefined && election !== undefined)
  assert.equal(seen.moment('n3', kill.at)?.health, 'down')
  assert.equal(seen.moment('n4', election.at)?.view.role, 'candidate')
  assert.ok(openingOf(chapters) < kill.at && openingOf(chapters) > kill.at - 1_000)
})

test('lab: the table of contents of a 2PC replay lists transactions and in-doubt periods', () => {
  const titles = chaptersOf(commit, repeated(openCommit(pictures)).recording).map(
    ({ title }) => title,
  )
  assert.match(
    titles.join('\n'),
    /T2: delete boat.png, aborted\nThe coordinator stops\nNode \d is in doubt about T2/,
  )
})

test('lab: the replay of a real cluster’s run shows the true wall-clock times of a node’s stop and restart, even if playback is stretched', () => {
  const { seen } = told(music)
  const [first, second] = music.parts.filter(({ node }) => node === KILLED)
  const [stop, start] = seen.power
  assert(first !== undefined && second !== undefined && stop !== undefined && start !== undefined)
  const lastInput = first.wallTime + (first.turns.at(-1)?.[0] ?? 0) - first.now
  assert.ok(Math.abs((stop.stop?.earliest ?? 0) - lastInput) < 50)
  assert.ok(Math.abs(seen.clockAt(start.at) - second.wallTime) < 50)
  assert.ok(start.at > second.wallTime - seen.clockAt(0) + 1000, 'the replay is stretched')
  const end = Math.ceil(seen.real?.until ?? 0)
  assert.equal(
    momentWords(seen, end, start.at),
    new Date(seen.clockAt(start.at)).toISOString().slice(11, 21),
  )
  assert.equal(momentWords(seen, end, end + 2500), '+2.5\u00a0s')
})

test('lab: if a recording lacks the time of a node’s crash, the replay shows a time range that ends at the node’s restart', () => {
  const run = openCommit(pictures)
  const { power } = repeated(run).recording
  const restart = pictures.parts.findLast(({ part }) => part === 'coordinator')?.wallTime ?? 0
  assert.ok(Math.abs((power[0]?.stop?.latest ?? 0) - restart) < 50)
  const lines = new Lines(commit, run).all().map(({ text }) => text)
  assert.match(lines.join('\n'), /The coordinator stopped between [\d:.]{10} and [\d:.]{10}\./)
})

test('lab: consecutive transactions are grouped into one entry of a replay’s table of contents', () => {
  const lesson = { ...freePlay.commit, pictures: Array.from({ length: 30 }, (_, n) => `${n}.png`) }
  const run = new Run({ lesson, bug: null, actions: [] }, commit.protocol(lesson, null))
  for (const filename of lesson.pictures) {
    run.advanceTo(run.now + 1_000)
    run.act({ kind: 'ask', node: 'c', request: { kind: 'deleteAll', filename } })
  }
  run.advanceTo(run.now + 2_000)
  assert.equal(chaptersOf(commit, run.world.recording)[0]?.title, '30 transactions, committed')
})

test('lab: playback of a recording skips idle time, but not the time around an event', () => {
  const lines = [1_000, 400_000].map(
    (at) => ({ at, text: '', weight: 'main', rule: null }) as const,
  )
  const shown = [1_200, 3_000, 399_900, 500_000].map((at) => skipIdleTime(lines, at))
  assert.deepEqual(shown, [1_200, 399_200, 399_900, 500_000])
})

test('lab: if a recording lacks the leader’s trace, the replay infers its term, its log entries and its crash from the followers’ traces', () => {
  const parts = music.parts.filter(({ node }) => node !== KILLED)
  const { seen, lines, story, chapters } = told({ ...music, parts, missing: [KILLED] })
  assert.match(
    story,
    /node 3 leads term 1.*song Heartbeat from node 3.*song Heartbeat is committed.*no recorded node hears from node 3\. It has stopped.*leads term 2/s,
  )
  const at = lines.find(({ text }) => text.includes('song Heartbeat from'))?.at ?? 0
  const lookAt = (time: number) => {
    const { role, note } = raft.look(seen.moment('n3', time) ?? assert.fail())
    return `${role}, ${note}`
  }
  assert.equal(lookAt(at), 'Unknown, Leads term 1')
  assert.equal(raft.clientRequest(seen, at).why, 'Node 3 leads, but its part is missing')
  const silent = chapters.find(({ title }) => title === 'Node 3 falls silent')
  assert.equal(lookAt(silent?.at ?? assert.fail()), 'Unknown, Not heard')
})

test('lab: a replay made from the leader’s trace alone counts the disks that the leader knew of when it committed', () => {
  const parts = music.parts.filter(({ node }) => node === KILLED)
  const { lines } = told({ ...music, parts, missing: ['1', '2', '4', '5'] })
  const commit = lines.find(({ text }) => text.includes('calls song Heartbeat'))
  assert.match(commit?.why ?? '', /^Committed: known to be on 3 of 5 disks/)
})

test('lab: the replay of a real cluster’s run reports that a node stopped if that node was dead when the recording was collected', () => {
  const [first, second] = music.parts.filter(({ node }) => node === KILLED)
  assert(first !== undefined)
  const others = music.parts.filter((part) => part !== first && part !== second)
  const { story } = told({ ...music, parts: [...others, { ...first, isDead: true }] })
  assert.match(story, /Node 3 took song Quorum.*Node 3 stopped/s)
})

test('lab: if a recorded 2PC run lacks one participant’s trace, the replay gets that participant’s vote from the coordinator’s trace', () => {
  const parts = pictures.parts.filter(({ node }) => node !== 'grpc-node2')
  const run = openCommit({ ...pictures, parts, missing: ['grpc-node2'] })
  assert.equal(repeated(run).recording.moment('n2', run.now)?.health, 'unknown')
  assert.ok(new Lines(commit, run).all().some(({ text }) => text.endsWith('from node 2: yes.')))
})

test('lab: during a 2PC delete, the affected picture stays on display, and a participant’s log is shown as one line per transaction', () => {
  const lesson = { ...freePlay.commit, pictures: ['a.jpg', 'b.jpg', 'c.jpg', 'd.jpg', 'e.jpg'] }
  const run = new Run({ lesson, bug: null, actions: [] }, commit.protocol(lesson, null))
  const { recording } = run.world
  const remove = (ms: number) => {
    run.act({ kind: 'ask', node: 'c', request: { kind: 'deleteAll', filename: 'a.jpg' } })
    run.advanceTo(run.now + ms)
  }
  run.advanceTo(2_000)
  run.act({ kind: 'ask', node: 'n2', request: { kind: 'fill' } })
  remove(2_000)
  run.act({ kind: 'ask', node: 'n2', request: { kind: 'empty' } })
  remove(300)
  assert.deepEqual(shownPictures(recording, run.now), {
    shown: ['a.jpg', 'd.jpg', 'e.jpg'],
    count: 5,
    locked: 1,
  })
  assert.deepEqual(
    logLines(recording, 'n1', run.now).map(({ label, types }) => [label, ...types].join(' ')),
    ['T1 prepare abort', 'T2 prepare'],
  )
})

test('lab: a transaction aborted by a no vote is listed in the coordinator’s log view, although the coordinator logged nothing for it', () => {
  const { recording, now } = played(commit, oneNo).world
  assert.deepEqual(
    logLines(recording, 'c', now).map(({ label, types }) => [label, types]),
    [['T1', []]],
  )
})

test('lab: a shareable URL may point to the very end of a five-hour recording, but is rejected if it points an hour past the end', () => {
  const hours = (count: number) => count * 3_600_000
  const read = (until: number) =>
    readLink(`recording-1/b/-/${until}/${until}.crash.n1`, ['n1'], raft.requestCodec, hours(5))
  assert.equal(read(hours(5))?.until, hours(5))
  assert.equal(read(hours(6)), null)
})

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { RaftLog } from '../../raft/log.ts'
import { BATCH, encodeRegistration, encodeWrites, RETRY } from '../replica/batch.ts'
import { judge } from './judge.ts'
import type { Replay } from './replay.ts'
import type { StoppedDisk } from './stopped-disk.ts'
import { diskOf, logOf } from './test/disks.ts'

const LOG = '0:0 1 1'
const applied = (index: number) => ({ identity: { results: { index, term: 1, hash: '' } } })
const DIVERGED = { identity: { diverged: true } }
const OTHER = diskOf('c', LOG)
const SOUND = { droppedRows: 0, differing: [], results: { hash: 'a', sum: 1 }, rows: 1, digest: 1 }

interface Case {
  readonly disks?: readonly Partial<StoppedDisk>[]
  readonly replays?: readonly Partial<Replay>[]
}

/** The lines of the refusal for the disks `a` and `b`, each with its replay. */
function verdict({ disks = [], replays = [] }: Case, accept: boolean): string[] {
  const [a, b] = [diskOf('a', LOG, disks[0]), diskOf('b', LOG, disks[1])]
  const both = [
    { ...SOUND, start: a, ...replays[0] },
    { ...SOUND, start: b, ...replays[1] },
  ] as const
  try {
    judge(both, logOf(LOG), { present: [a, b], startFrom: null }, accept)
    return []
  } catch (error) {
    return (error as Error).message.split('\n')
  }
}

const problemsIn = (lines: string[]) => lines.filter((line) => /^[abc]: /.test(line))

const RIVAL = 'b: The snapshots lead to different states.'
const LOST_END = 'b: The logs lack the last writes that its node has applied.'
const DROPS = 'b: load drops 2 rows of its snapshot.'
const RESULTS = 'c: The replay gives other results than its last run.'
const ALL_THREE = { disks: [{}, applied(3)], replays: [{ differing: [OTHER] }, { droppedRows: 2 }] }

for (const [what, given, problems, isLifted] of [
  ['replays that agree', { disks: [applied(2), applied(1)] }, [], true],
  ['two states', { replays: [{}, { digest: 2 }] }, [RIVAL], false],
  ['one diverged node', { disks: [DIVERGED] }, [], true],
  [
    'only diverged nodes',
    { disks: [DIVERGED, DIVERGED] },
    ['a: Only diverged nodes have a usable snapshot.'],
    false,
  ],
  ['an applied entry after the log', { disks: [{}, applied(3)] }, [LOST_END], true],
  ['dropped rows of an older snapshot', { replays: [{}, { droppedRows: 2 }] }, [DROPS], true],
  [
    'other results from the newest snapshot',
    { replays: [{ differing: [OTHER] }] },
    [RESULTS],
    true,
  ],
  [
    'other results before the newest snapshot',
    { replays: [{}, { differing: [OTHER] }] },
    [RESULTS],
    true,
  ],
  [
    'a replay from before a changed result',
    { replays: [{}, { differing: [OTHER], results: { hash: 'b', sum: 2 } }] },
    [],
    true,
  ],
  ['three failed checks', ALL_THREE, [LOST_END, DROPS, RESULTS], true],
] as const) {
  test(`recovery: the verdict on ${what}`, () => {
    assert.deepEqual(problemsIn(verdict(given, false)), problems)
    assert.deepEqual(problemsIn(verdict(given, true)), isLifted ? [] : problems)
  })
}

test('recovery: only a refusal with several problems says that the option accepts them all', () => {
  const warns = (given: Case) => /accepts all of these/.test(verdict(given, false).join())
  assert.equal(warns(ALL_THREE), true)
  assert.equal(warns({ disks: [applied(3)] }), false)
})

test('recovery: a replay is refused exactly if it has a write from before the last script of any node', () => {
  const registration = encodeRegistration({ client: 'c', request: 1, node: 1, commands: [] })
  const writes = encodeWrites('c', 2, ['["push",7]'])
  const kinds = [
    [BATCH, registration],
    [BATCH, writes],
    ['NOOP', new Uint8Array()],
    [BATCH, registration],
    [RETRY, writes],
  ] as const
  const indexesOfWrites = [2, 5]
  const log = new RaftLog(
    { index: 0, term: 0 },
    kinds.map(([command, data], at) => ({ index: at + 1, term: 1, command, data, encoded: data })),
  )
  for (let snapshotIndex = 0; snapshotIndex <= log.lastIndex; snapshotIndex += 1) {
    for (let closedAt = 0; closedAt <= log.lastIndex; closedAt += 1) {
      const startFrom = diskOf('copy', LOG, { snapshotIndex })
      const present = [diskOf('a', LOG), diskOf('b', LOG, { closedAt }), diskOf('c', LOG)]
      const call = (accept: boolean) => () =>
        judge([{ ...SOUND, start: startFrom }], log, { present, startFrom }, accept)
      const isEarly = indexesOfWrites.some((index) => snapshotIndex < index && index <= closedAt)
      if (isEarly) assert.throws(call(false), /copy: Its snapshot lacks writes from before/)
      else assert.doesNotThrow(call(false))
      assert.doesNotThrow(call(true))
    }
  }
})

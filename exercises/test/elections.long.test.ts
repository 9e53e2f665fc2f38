// `--part elections`. With THOROUGH=1, each solution gets 20 seeds.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { isThorough } from '../../test/thorough.ts'
import { elections, raft } from '../raft/stages.ts'
import { readReplayCode, writeReplayCode } from '../search/replay-code.ts'
import { replay } from '../search/run.ts'
import { diagramOf } from '../verdict/diagram.ts'
import { RIGHT, SLOW } from './right.ts'
import { sample, variants, verdictOf } from './samples.ts'

const SEEDS = [...Array(isThorough ? 20 : 1).keys()]

const MISTAKES = variants({
  'elections-plain': {
    'persists nothing': ['io.persist({ term, vote })', '{}'],
    'persists no vote': ['io.persist({ term, vote })', 'io.persist({ term })'],
    'persists no term': ['io.persist({ term, vote })', 'io.persist({ vote })'],
    'persists its vote after the reply': [
      'vote = from save()',
      'vote = from',
      'term, granted })',
      'term, granted }); save()',
    ],
    'does not persist its own vote': ['new Set([io.id]) save()', 'new Set([io.id])'],
    'takes two of four for a majority': ['> size / 2', '>= size / 2'],
    'votes twice in a term': [' && (vote === null || vote === from)', ''],
    'does not vote for itself': ['vote = io.id', 'vote = null'],
    'counts a doubled reply': ['votes.add(from)', 'votes.add(votes.size)'],
    'counts an old reply': [' && m.term === term && m.granted', ' && m.granted'],
    'counts a refusal': [' && m.granted', ''],
    'keeps its votes': ['votes = new Set([io.id])', 'votes.add(io.id)'],
    'leads on in a higher term': ["m.term role = 'follower'", 'm.term'],
    'ignores a higher term as leader': ['m.term > term', "m.term > term && role !== 'leader'"],
    'has a fixed timeout': ['150 + Math.random() * 150', '200'],
    'sends one heartbeat': ["io.setTimer('beat', 50)", ''],
  },
})

const WHOLE = [...RIGHT, ...SLOW].filter(({ exercise }) => exercise === raft)
const WRONG_LOG = { ...sample('raft-paper', '>= majority', '>= 1'), name: 'a wrong replication' }

for (const right of [sample('elections-plain'), ...WHOLE, WRONG_LOG]) {
  test(`${right.name} passes the elections`, () => {
    for (const seed of SEEDS) {
      assert.equal(verdictOf({ ...right, exercise: elections }, seed).failure, null, `seed ${seed}`)
    }
  })
}

for (const wrong of MISTAKES) {
  test(`a node that ${wrong.name} gets a short counter-example, which replays`, () => {
    for (const seed of SEEDS) {
      const { run, failure } = verdictOf(wrong, seed)
      assert(run !== null && failure !== null, `it passes with seed ${seed}`)
      assert.match(failure.rule.name, /^(Election Safety|Progress)$/)
      const diagram = diagramOf(run)
      assert(diagram.rows.length <= 60, `${diagram.rows.length} rows with seed ${seed}`)
      assert.doesNotMatch(JSON.stringify(diagram), /\blog\b|client/)
      const read = readReplayCode(writeReplayCode(run), elections, run.setup.solution)
      assert(read !== null)
      assert.deepEqual(diagramOf(replay(read.setup, read.steps, { isTraced: true })), diagram)
    }
  })
}

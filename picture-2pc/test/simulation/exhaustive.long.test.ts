import { strict as assert } from 'node:assert'
import { describe, test } from 'node:test'
import { needsThorough, sampleOf } from '../../../test/support/thorough.ts'
import type { InjectedFault } from './scripted-adversary.ts'
import { type Conditions, duplicating, plain, runSingle, type Scenario } from './single.ts'

const participants = ['n1', 'n2', 'n3'] as const
const nodes = ['c', ...participants] as const

const singles: readonly (readonly [InjectedFault, Conditions])[] = [
  ['crash briefly', plain],
  ['crash briefly', { ...plain, keeps: 'all' }],
  ['crash briefly', { ...plain, faultModel: duplicating }],
  ['crash long', plain],
  ['crash long', { ...plain, keeps: 'all' }],
  ['crash long', { ...plain, faultModel: duplicating }],
  ['pause', plain],
  ['pause', { ...plain, faultModel: duplicating }],
  ['cut out', plain],
  ['cut in', plain],
]

/** What happens to the first that fails, and to the second. */
const pairs: readonly (readonly [InjectedFault, InjectedFault])[] = [
  ['crash long', 'crash briefly'],
  ['crash briefly', 'crash long'],
]

/** Those of them in which no message is doubled. There every run has the same places. */
const undoubled = singles.filter(([, { faultModel }]) => faultModel === plain.faultModel)

/** Runs every place at which one process may die, stop or be cut off. Counts those where no message is doubled. */
async function runSingles(scenario: Scenario): Promise<number> {
  let runs = 0
  for (const [action, conditions] of singles) {
    const { points } = await runSingle(scenario, [], conditions)
    for (const node of nodes) {
      for (let point = 1; point <= (points.get(node) ?? 0); point += 1) {
        await runSingle(scenario, [{ node, point, action }], conditions)
        if (conditions.faultModel === plain.faultModel) runs += 1
      }
    }
  }
  return runs
}

/** Runs every pair of places at which the coordinator and one participant may die, in both orders. */
async function runPairs(scenario: Scenario): Promise<number> {
  let runs = 0
  const { points: undisturbed } = await runSingle(scenario, [])
  for (const [first, second] of pairs) {
    for (const node of nodes) {
      for (let point = 1; point <= (undisturbed.get(node) ?? 0); point += 1) {
        const injection = { node, point, action: first }
        const { points, passed } = await runSingle(scenario, [injection])
        for (const other of node === 'c' ? participants : ['c']) {
          const most = points.get(other) ?? 0
          for (let place = (passed.get(other) ?? 0) + 1; place <= most; place += 1) {
            await runSingle(scenario, [injection, { node: other, point: place, action: second }])
            runs += 1
          }
        }
      }
    }
  }
  return runs
}

/**
 * How many places an undisturbed run has, at the coordinator and at each participant. The numbers change when a core does
 * more or less.
 */
const expected: readonly (readonly [Scenario, readonly number[]])[] = [
  [{ operation: 'delete', votes: 'all yes' }, [18, 9, 9, 9]],
  [{ operation: 'delete', votes: 'one no' }, [14, 8, 8, 5]],
  [{ operation: 'upload', votes: 'all yes' }, [18, 10, 10, 10]],
  [{ operation: 'upload', votes: 'one no' }, [14, 10, 10, 6]],
  [{ operation: 'like', votes: 'all yes' }, [18, 8, 8, 8]],
  [{ operation: 'like', votes: 'one no' }, [14, 8, 8, 5]],
]

/** Each transaction has more pairs of places than this. With fewer, runs are left out by mistake. */
const MIN_PAIRS = 1000

describe('a single transaction with a failure injected at each possible step', () => {
  for (const [scenario, places] of expected) {
    const { operation, votes } = scenario
    test(`${operation}, ${votes}: without faults, 2PC reaches the expected decision`, async () => {
      const { points, decision } = await runSingle(scenario, [])
      assert.equal(decision, votes === 'all yes' ? 'commit' : 'abort')
      assert.deepEqual(
        nodes.map((node) => points.get(node)),
        places,
      )
    })
  }
  for (const [scenario, places] of sampleOf(expected, 3)) {
    test(`${scenario.operation}, ${scenario.votes}: 2PC stays correct if one process fails at any step`, async () => {
      const all = places.reduce((sum, count) => sum + count, 0)
      assert.equal(await runSingles(scenario), all * undoubled.length)
    })
  }
  for (const [scenario] of expected) {
    test(`${scenario.operation}, ${scenario.votes}: 2PC stays correct if the coordinator and a participant fail at any steps`, {
      skip: needsThorough,
    }, async () => {
      assert.ok((await runPairs(scenario)) > MIN_PAIRS)
    })
  }
})

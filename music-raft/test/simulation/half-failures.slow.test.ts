import assert from 'node:assert/strict'
import { randomInt } from 'node:crypto'
import { test } from 'node:test'
import { exampleMachine } from '../../library/test/example.ts'
import { keyValueWorkload } from '../library/key-value-workload.ts'
import { HALF_FAILURES } from './plan.ts'
import { runHalfFailures } from './run-seed.ts'
import { story } from './simulate.ts'
import type { Workload } from './workload.ts'

const machine = await exampleMachine()

const FRESH = 5
const { SEED: given, MUTATION_SEES: wanted = '' } = process.env

/** How often this must at least happen in 100 seeds, because a calm run proves nothing. */
const worthwhile: Readonly<Record<string, number>> = {
  'served by a ready node': 400,
  'nodes not ready': 50,
  'majorities ready': 70,
  'leaders kept': 40,
  'leaders replaced': 15,
  'slow followers caught up': 5,
  ...Object.fromEntries(HALF_FAILURES.map((fault) => [fault, 5])),
}

async function run(fixed: number, workload?: () => Workload): Promise<Map<string, number>> {
  const seeds = Array.from({ length: fixed + FRESH }, (_, at) =>
    at < fixed ? at + 1 : randomInt(2 ** 31),
  )
  const totals = new Map<string, number>()
  for (const seed of given === undefined ? seeds : [Number(given)]) {
    const { world, failure } = await runHalfFailures(seed, false, workload?.())
    if (failure?.match(wanted)) assert.fail(await story(seed, workload?.(), runHalfFailures))
    for (const [what, times] of world.counts) totals.set(what, (totals.get(what) ?? 0) + times)
  }
  return totals
}

test('under lasting partial failures, music queue nodes that report ready serve requests, and a healthy majority reports ready', async () => {
  const totals = await run(100)
  for (const [what, least] of given === undefined ? Object.entries(worthwhile) : []) {
    assert((totals.get(what) ?? 0) >= least, `${what}: only ${totals.get(what)} times`)
  }
})

test('a leader whose slow links delay every read either still answers requests or transfers leadership', async () => {
  for (const seed of [1878320965, 1851670346]) {
    assert.equal((await runHalfFailures(seed)).failure, null)
  }
})

test('a follower is not ready while its forwarded writes are stuck in the leader’s backlog', async () => {
  assert.equal((await runHalfFailures(2005054649)).failure, null)
})

test('under lasting partial failures, Raft library nodes serve requests if their readiness check passes, and it passes on a healthy majority', async () => {
  await run(60, () => keyValueWorkload(machine, 0))
})

test('Raft library: under partial failures, nodes that report ready do serve requests, and a healthy majority reports ready', async () => {
  await run(60, () => keyValueWorkload(machine))
})

test('Raft library: a paused leader transfers to a node that reaches no majority, and another leader serves in the stated time', async () => {
  const { world, failure } = await runHalfFailures(663771928, false, keyValueWorkload(machine))
  assert.equal(failure, null)
  assert.equal(world.counts.get('transfers to a node without a majority'), 1)
  assert.equal(world.counts.get('majorities ready'), 1)
})

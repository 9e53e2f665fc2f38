import assert from 'node:assert/strict'
import { randomInt } from 'node:crypto'
import { test } from 'node:test'
import { FAULTS } from './plan.ts'
import { runSeed } from './run-seed.ts'
import { again, story } from './simulate.ts'

/** The same in every run; what they must reach is below. */
const FIXED = 80
/** Others in every run: over time they see more. `npm run simulate` runs them for as long as it is told to. */
const FRESH = 5

const given = process.env['SEED']

/** Where a known bug was put in: the words in which it must be seen. Else every failure is one. */
const { MUTATION_SEES } = process.env

function isWanted(failure: string): boolean {
  return MUTATION_SEES === undefined || new RegExp(MUTATION_SEES).test(failure)
}

/**
 * How often this must at least happen in the fixed seeds, because a calm run proves nothing. The numbers leave room: with
 * every change to the product, other random events meet.
 */
const worthwhile: Readonly<Record<string, number>> = {
  entries: 4_400,
  acknowledged: 5_500,
  unknown: 250,
  elections: 400,
  crashes: 500,
  'crashes at a step': 50,
  'snapshots taken': 700,
  'snapshots installed': 70,
  'logs cut': 30,
  'changes made': 130,
  transfers: 90,
  'disks recovered': 90,
  lost: 5_000,
  duplicated: 4_000,
  delayed: 2_000,
  'sent far': 15_000,
  repeats: 400,
  'writes forwarded': 2_000,
  'rot found': 3,
  'old disks refused': 1,
  'foreign disks refused': 5,
  histories: 50,
  'states compared': 12_500,
  'machines broken': 5,
  'nodes joined by themselves': 5,
  'removals learned by asking': 1,
  'dead leaders suspected': 20,
  'false alarms': 50,
  'starts with late timers': 45,
  ...Object.fromEntries(FAULTS.map((fault) => [fault, 5])),
}

test('seeded simulations of Raft are safe under random faults, and live once the faults are healed', async (context) => {
  const totals = new Map<string, number>()
  let minutes = 0
  const run = async (seed: number) => {
    const { world, failure } = await runSeed(seed)
    if (failure !== null && isWanted(failure)) assert.fail(await story(seed))
    minutes += world.scheduler.now / 60_000
    for (const [what, times] of world.counts) totals.set(what, (totals.get(what) ?? 0) + times)
  }
  if (given !== undefined) {
    context.diagnostic(again(Number(given)))
    await run(Number(given))
    return
  }
  for (let seed = 1; seed <= FIXED; seed += 1) await run(seed)
  for (const [what, least] of Object.entries(worthwhile)) {
    assert((totals.get(what) ?? 0) >= least, `${what}: only ${totals.get(what)} times`)
  }
  for (let seed = 0; seed < FRESH; seed += 1) await run(randomInt(2 ** 31))
  const figures = { seeds: FIXED + FRESH, minutes: Math.round(minutes) }
  context.diagnostic(JSON.stringify({ ...figures, ...Object.fromEntries(totals) }))
})

test('the Raft simulation is deterministic for a given seed, down to the last message', async () => {
  for (const seed of [8, 9]) {
    const [one, two] = [await runSeed(seed, true), await runSeed(seed, true)]
    assert((one.world.lines?.length ?? 0) > 500, 'there is something to compare')
    assert.deepEqual(two.world.lines, one.world.lines)
  }
})

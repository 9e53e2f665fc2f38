import { strict as assert } from 'node:assert'
import { randomInt } from 'node:crypto'
import { test } from 'node:test'
import { runSeed } from './run-seed.ts'
import { storyOf } from './story.ts'

/** The same in every run; what they must reach is below. */
const FIXED = 100
/** Others in every run: over time they see more. `npm run simulate` runs them for as long as it is told to. */
const FRESH = 5

/** The one that `SEED` names, else all. */
function seeds(): readonly number[] {
  const { SEED } = process.env
  if (SEED !== undefined) return [Number(SEED)]
  const fresh = Array.from({ length: FRESH }, () => randomInt(1_000, 2 ** 31))
  return [...Array.from({ length: FIXED }, (_, index) => index + 1), ...fresh]
}

/** Where a known bug was put in: the words in which it must be seen. Else a run stops for nothing. */
const { MUTATION_SEES, MUTATION_STORY } = process.env

function isWanted(found: readonly string[]): boolean {
  return MUTATION_SEES !== undefined && new RegExp(MUTATION_SEES).test(found.join('\n'))
}

async function retold(seed: number, found: readonly string[]): Promise<string> {
  const { world } = await runSeed(seed, true)
  return storyOf(world.lines ?? [], found)
}

test('seeded simulations of 2PC are safe under random faults, and live once the faults are healed', async (context) => {
  const repeats = process.env['SEED'] !== undefined
  const totals = new Map<string, number>()
  const failures: string[] = []
  for (const seed of seeds()) {
    const { world, found } = await runSeed(seed, repeats)
    if (world.lines !== null) console.log(world.lines.join('\n'))
    for (const [what, times] of world.history.counts) {
      totals.set(what, (totals.get(what) ?? 0) + times)
    }
    if (found.length > 0) {
      failures.push(`SEED=${seed} npm test -- simulation\n${found.join('\n')}`)
      if (isWanted(found)) {
        if (MUTATION_STORY !== undefined) console.log(`seed ${seed}`, await retold(seed, found))
        break
      }
    }
  }
  context.diagnostic(JSON.stringify(Object.fromEntries(totals)))
  assert.equal(failures.length, 0, failures.slice(-5).join('\n\n'))
  if (repeats) return
  // A run in which nothing goes wrong proves nothing.
  for (const [what, least] of Object.entries(worthwhile)) {
    assert.ok((totals.get(what) ?? 0) >= least, `${what}: ${totals.get(what)}`)
  }
})

/** Times that this must at least have happened in the fixed seeds. */
const worthwhile = {
  transactions: 1_200,
  commit: 500,
  abort: 350,
  crashes: 800,
  pauses: 150,
  cuts: 300,
  lost: 1_000,
  redeliveries: 500,
  checkpoints: 600,
  'restarts in doubt': 100,
  'stalled disks': 150,
  'failed saves': 50,
  'damaged logs refused': 100,
  'torn writes': 50,
  'older copies': 20,
  'empty disks': 20,
  'foreign disks refused': 20,
  'first starts killed': 50,
  told: 80,
  'told by a peer': 50,
  TRANSACTION_ABORTED: 8,
  NODE_RESTARTED: 10,
}

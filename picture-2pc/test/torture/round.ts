import assert from 'node:assert/strict'
import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { Random } from '../../../lab/world/random.ts'
import { Faults } from '../../../test/proof/torture/faults.ts'
import { type Round, type Torture, whileTortured } from '../../../test/proof/torture/round.ts'
import { eventually } from '../../../test/support/child.ts'
import type { CoordinatorRecord } from '../../protocol/coordinator-io.ts'
import type { ParticipantRecord } from '../../protocol/participant-records.ts'
import { agreement, heal, holdings } from '../crash-cluster.ts'
import { readHistory } from '../crash-history.ts'
import {
  assertAnswersTrue,
  assertDecided,
  assertSameOrder,
  committedIn,
  stateOf,
} from './checks.ts'
import { type Attempt, client } from './clients.ts'
import { TortureNodes } from './nodes.ts'

const NAMES = Array.from({ length: 19 }, (_, index) => `picture-${index}.png`)
const PICTURES = ['picture-19.png', ...NAMES] as const
const CLIENTS = 8
const HEAL_MS = 60_000

/**
 * Clients upload, like and delete pictures of new nodes while everything fails. Then all is repaired, and the logs of all processes
 * are read. All participants must have committed the same transactions in one order, and hold what follows from it. The coordinator
 * must have decided each of these transactions, and every answer must be true.
 */
export async function tortureTwoPhaseCommit({ seed, over, answered }: Torture): Promise<Round> {
  await using nodes = await TortureNodes.start()
  const attempts: Attempt[] = []
  const faults = new Faults(nodes, new Random(seed, 'faults'))
  const longestGapMs = await whileTortured(faults, over, async (signal) => {
    const record = (attempt: Attempt) => {
      attempts.push(attempt)
      answered(attempt.outcome)
    }
    const randoms = Array.from({ length: CLIENTS }, (_, name) => new Random(seed, `client ${name}`))
    await Promise.all(
      randoms.map((random) => client(nodes.cluster, PICTURES, random, signal, record)),
    )
    return attempts.flatMap(({ outcome, ended }) => (outcome === 'acknowledged' ? ended : []))
  })
  await heal(nodes.cluster, HEAL_MS)
  await check(nodes, attempts, new Random(seed, 'ends'))
  faults.assertNobodyGaveUp()
  return { faults: faults.counts, hasDisks: nodes.disks.size > 0, longestGapMs }
}

async function check(
  nodes: TortureNodes,
  attempts: readonly Attempt[],
  random: Random,
): Promise<void> {
  const { cluster } = nodes
  const held = await agreement(cluster)
  // The logs are read while no process runs. The next start also removes files that belong to nothing.
  await Promise.all(
    nodes.children.map((child) => child.end(random.pick(['SIGKILL', 'SIGTERM'] as const))),
  )
  const history = <R>(name: string) => readHistory<R>(nodes.dataOf(name), nodes.historyOf(name))
  const logs = await Promise.all(
    cluster.participants.map(({ name }) => history<ParticipantRecord>(name).then(committedIn)),
  )
  const order = assertSameOrder(logs)
  assertDecided(await history<CoordinatorRecord>(cluster.coordinator.name), order)
  assertAnswersTrue(order, attempts)
  assert.deepEqual([...stateOf(order)], [...held], 'pictures are not what was committed')
  await heal(cluster, HEAL_MS)
  for (const { name } of cluster.participants) {
    const { size } = await holdings(cluster, name)
    // A file is removed some time after the decision that makes it useless.
    await eventually(
      `${name} has a file for each of ${size} pictures and no other`,
      async (see) => {
        return see(await readdir(join(nodes.dataOf(name), 'pictures'))).length === size
      },
    )
  }
  for (const filename of PICTURES) {
    const { status, body } = await cluster.deleteEverywhere(filename)
    assert.equal(status, held.has(filename) ? 200 : 409, `${filename}: ${JSON.stringify(body)}`)
  }
  assert.equal((await agreement(cluster)).size, 0)
}

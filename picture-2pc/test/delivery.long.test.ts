import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { type Child, eventually } from '../../test/support/child.ts'
import type { Answer, PictureCluster } from './cluster.ts'
import { agreement, heal, metric, settled, startCrashCluster } from './crash-cluster.ts'

const COORDINATOR = 'http-node1'
let cluster: PictureCluster
let one: Child
let two: Child
let count = 0

/** A transaction as `GET /transactions` shows it. */
interface Shown {
  readonly filename: string
  readonly participants: readonly { readonly vote: string | null }[]
}

/** A picture that all three hold. */
async function stored(): Promise<string> {
  await heal(cluster) // after a test that failed
  count += 1
  const filename = `picture-${count}.png`
  await eventually(
    'it is stored',
    async (see) => see(await cluster.upload(filename, 'x')).status === 200,
  )
  await settled(cluster)
  return filename
}

/**
 * Deletes a picture while grpc-node1 stands still: the votes of the other two are counted, and
 * nothing is decided until it goes on.
 */
async function halfVoted(filename: string): Promise<{ answer: Promise<Answer | null> }> {
  one.signal('SIGSTOP')
  const answer = cluster.deleteEverywhere(filename).catch(() => null)
  await eventually('two votes are counted', async (see) => {
    const { body } = see(await cluster.get('/transactions?limit=1'))
    const [latest] = body['transactions'] as Shown[]
    const yes = latest?.participants.filter(({ vote }) => vote === 'VoteCommit') ?? []
    return latest?.filename === filename && yes.length === 2
  })
  return { answer }
}

async function assertGone(filename: string): Promise<void> {
  await settled(cluster)
  assert.equal((await agreement(cluster)).has(filename), false)
}

/** How often the coordinator has failed to deliver a decision to this participant. */
function failures({ name }: Child): Promise<number> {
  return metric(cluster, `picture_decision_delivery_failures_total{node="${name}"}`).catch(() => 0)
}

describe('delivery of decisions to the participants', () => {
  before(async () => {
    cluster = await startCrashCluster({ relayed: true, env: { VOTE_TIMEOUT_MS: '30000' } })
    one = cluster.participant('grpc-node1')
    two = cluster.participant('grpc-node2')
  })
  after(() => cluster.stop())

  test('Vitess CommitPreparedFail: the metric of failed deliveries rises while a prepared participant hangs instead of committing', async () => {
    const filename = await stored()
    const { answer } = await halfVoted(filename)
    const before = await failures(two)
    two.signal('SIGSTOP')
    one.signal('SIGCONT')
    assert.equal((await answer)?.status, 200)
    await eventually('it rises', async (see) => see(await failures(two)) >= before + 2)
    assert.equal(await metric(cluster, 'picture_transactions_committing'), 1)
    two.signal('SIGCONT')
    await assertGone(filename)
    assert.equal(await metric(cluster, 'picture_transactions_committing'), 0)
  })

  test('the coordinator keeps one connection to each participant, however many transactions run', async () => {
    const filename = await stored()
    const opened = () =>
      cluster.participants.map(({ name }) => cluster.mesh?.carried(COORDINATOR, name))
    const before = opened()
    for (let like = 0; like < 100; like += 1) await cluster.like(filename)
    assert.equal((await agreement(cluster)).get(filename)?.likes, 100)
    assert.deepEqual(opened(), before)
    assert.ok(before.every((connections) => (connections ?? 0) >= 1))
  })

  test('GET /drain reports the coordinator as unsafe to decommission while a transaction is undecided or unacknowledged', async () => {
    const filename = await stored()
    assert.equal((await cluster.get('/drain')).body['removable'], true)
    const { answer } = await halfVoted(filename)
    const under = await cluster.get('/drain')
    assert.equal(under.status, 409)
    assert.equal(under.body['open'], 1)
    assert.deepEqual(under.body['participants'], [
      { node: 'grpc-node1', reachable: false, in_doubt: null },
      { node: 'grpc-node2', reachable: true, in_doubt: 1 },
      { node: 'grpc-node3', reachable: true, in_doubt: 1 },
    ])
    two.signal('SIGSTOP')
    one.signal('SIGCONT')
    await answer
    const undelivered = await cluster.get('/drain')
    assert.equal(undelivered.status, 409)
    assert.equal(undelivered.body['committing'], 1)
    two.signal('SIGCONT')
    await settled(cluster)
    const { status, body } = await cluster.get('/drain')
    assert.equal(status, 200)
    assert.equal(body['removable'], true)
  })
})

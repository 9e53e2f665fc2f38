// The snapshots lead to different states, and the wrong code took them all. Each test follows the advice to its end.
import assert from 'node:assert/strict'
import { rmSync } from 'node:fs'
import { describe, test } from 'node:test'
import { concurrency } from '../../../../test/runner/budget.ts'
import { CORRECTED, OLD, ordersOf, Shop, WRONG } from './shop.ts'

const ADVICE =
  /if it was refused, take the directory with the lowest entry.*\n.*come back to this list, skip that directory.*\n.*more rows .* from that directory too/
const CHOICE = /^ {2}(.+) gives (\d+) rows, by a replay from entry (\d+)\.$/gm

/** Calls without `startFrom`, and reads the list in the refusal as the advice says. */
async function advised(shop: Shop, skipped?: string) {
  const message = String(await shop.recover(CORRECTED).catch(String))
  assert.match(message, ADVICE)
  const listed = [...message.matchAll(CHOICE)]
    .map(([, path = '', rows, entry]) => ({ path, rows: Number(rows), entry: Number(entry) }))
    .sort((one, other) => one.entry - other.entry)
  const choice = listed.find(({ path }) => path !== skipped) ?? assert.fail(message)
  return { choice: choice.path, fuller: listed.find(({ rows }) => rows > choice.rows)?.path }
}

/** The acknowledged orders, without those that a wrong `load` drops from a snapshot of the first `count` orders. */
function afterDrop(shop: Shop, count: number) {
  return [...shop.acknowledged.values()].filter(({ id }) => id > count || id % 2 === 0)
}

describe('the choice between snapshots', { concurrency }, () => {
  test('library: after a refused deploy copy, the lowest entry has lost the fewest fields', async (context) => {
    const shop = await Shop.start(context, 3)
    const atDeploy = shop.acknowledged.size
    const wrong = { isNew: true, forgetsPayments: true }
    const { deployed } = await shop.deploy(OLD, wrong)
    await shop.sell()
    await shop.fill(18)
    await shop.fillTrailingEntries()
    await shop.ownSnapshots()
    await shop.stop()
    // At this start, the wrong code forgets more payments. Only the snapshot of node 2 keeps them.
    await Promise.all([1, 3].map((id) => shop.cluster.open(id, { machine: ordersOf(wrong) })))
    await shop.sell()
    await shop.ownSnapshots()
    await shop.stop()

    await shop.refuses(CORRECTED, { startFrom: deployed }, deployed, /a gap.*Leave out startFrom/s)
    const { choice } = await advised(shop)
    await shop.recover(CORRECTED, { startFrom: choice })
    await shop.restore(CORRECTED)
    const orders = [...shop.acknowledged.values()]
    await shop.check(orders.map((it) => ({ ...it, isPaid: it.isPaid && it.id > atDeploy })))
  })

  test('library: the lowest entry has dropped the most rows, and the second file has them', async (context) => {
    const shop = await Shop.start(context, 3)
    const atDeploy = shop.acknowledged.size
    await shop.deploy(OLD, WRONG)
    await shop.sell()
    await shop.ownSnapshots()
    // Only node 2 starts again, and drops more orders. It then misses the last snapshot.
    await shop.cluster.node(2).close()
    await shop.cluster.open(2, { machine: ordersOf(WRONG) })
    await shop.ownSnapshots()
    await shop.cluster.node(2).close()
    await shop.sell()
    await shop.ownSnapshots()
    await shop.stop()

    const { choice, fuller } = await advised(shop)
    const first = await shop.recover(CORRECTED, { startFrom: choice })
    rmSync(shop.file)
    const second = await shop.recover(CORRECTED, { startFrom: fuller })
    assert(second.rows > first.rows)
    await shop.restore(CORRECTED)
    await shop.check(afterDrop(shop, atDeploy))
  })

  test('library: the first choice has missed a script, and the advice does not go in a circle', async (context) => {
    const shop = await Shop.start(context, 3)
    await shop.deploy(OLD, { drops: true })
    await shop.sell()
    await shop.ownSnapshots()
    const atSnapshot = shop.acknowledged.size
    await shop.sell()
    await shop.stop()
    await shop.takeSnapshots({ drops: true }, [1, 3])

    const { choice: first } = await advised(shop)
    const sendsBack = /before the last script.*Leave out startFrom/s
    await shop.refuses(CORRECTED, { startFrom: first }, first, sendsBack)
    const { choice: next } = await advised(shop, first)
    await shop.recover(CORRECTED, { startFrom: next })
    await shop.restore(CORRECTED)
    await shop.check(afterDrop(shop, atSnapshot))
  })
})

// The snapshots lead to different states, and the wrong code took them all. Each test follows the advice to its end.
import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { concurrency } from '../../../../test/runner/budget.ts'
import { CORRECTED, OLD, ordersOf, Shop, WRONG } from './shop.ts'

const ADVICE =
  /if it was refused, take the directory with the lowest entry.*\n.*dropped rows, choose only among .* the most rows\.\nLeave a directory out .* sent you back/
const CHOICE = /^ {2}(.+) gives (\d+) rows, by a replay from entry (\d+)\.$/gm

/** Calls without `startFrom`, and picks a directory from the list in the refusal, as the advice says. */
async function advised(shop: Shop, ...refused: string[]): Promise<string> {
  const message = String(await shop.recover(CORRECTED).catch(String))
  assert.match(message, ADVICE)
  const [best] = [...message.matchAll(CHOICE)]
    .map(([, path = '', rows, entry]) => ({ path, rows: Number(rows), entry: Number(entry) }))
    .filter(({ path }) => !refused.includes(path))
    .sort((one, other) => other.rows - one.rows || one.entry - other.entry)
  return (best ?? assert.fail(message)).path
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
    await shop.recover(CORRECTED, { startFrom: await advised(shop) })
    await shop.restore(CORRECTED)
    const orders = [...shop.acknowledged.values()]
    await shop.check(orders.map((it) => ({ ...it, isPaid: it.isPaid && it.id > atDeploy })))
  })

  test('library: the directory with the lowest entry has dropped the most rows', async (context) => {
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

    await shop.recover(CORRECTED, { startFrom: await advised(shop) })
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

    const first = await advised(shop)
    const sendsBack = /before the last script.*Leave out startFrom/s
    await shop.refuses(CORRECTED, { startFrom: first }, first, sendsBack)
    await shop.recover(CORRECTED, { startFrom: await advised(shop, first) })
    await shop.restore(CORRECTED)
    await shop.check(afterDrop(shop, atSnapshot))
  })
})

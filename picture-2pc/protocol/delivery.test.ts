import { strict as assert } from 'node:assert'
import { describe, test } from 'node:test'
import { Delivery } from './delivery.ts'
import { nodes } from './test/build.ts'

const timing = { ackTimeout: 500, first: 50, most: 200 }

describe('delivery of the coordinator’s decisions', () => {
  test('coordinator: a decision is sent to all participants at once, and is not resent before the RPC has timed out', () => {
    const delivery = new Delivery(nodes, 10, timing)
    assert.deepEqual(delivery.due(9), [])
    assert.deepEqual(delivery.due(10), nodes)
    assert.deepEqual(delivery.due(759), [])
    assert.deepEqual(delivery.due(760), nodes)
  })

  test('coordinator: a failed delivery of a decision is retried indefinitely, with capped exponential backoff', () => {
    const delivery = new Delivery(['n1'], 0, timing)
    for (const [failures, delay] of [50, 100, 200, 200, 200].entries()) {
      assert.deepEqual(delivery.due(1_000 * failures), ['n1'])
      assert.equal(delivery.fail('n1', 1_000 * failures), true)
      assert.equal(delivery.failures, failures + 1)
      assert.deepEqual(delivery.due(1_000 * failures + delay - 1), [])
      assert.deepEqual(delivery.due(1_000 * failures + delay), ['n1'])
    }
    for (let more = 0; more < 2_000; more += 1) delivery.fail('n1', 0)
    assert.deepEqual(delivery.due(200), ['n1'])
  })

  test('coordinator: a decision is not resent to a participant that has acknowledged it, and a duplicate Ack is ignored', () => {
    const delivery = new Delivery(['n1', 'n2'], 0, timing)
    assert.equal(delivery.acknowledge('n1'), true)
    assert.equal(delivery.acknowledge('n1'), false)
    assert.equal(delivery.acknowledge('stranger'), false)
    assert.equal(delivery.fail('n1', 0), false)
    assert.equal(delivery.failures, 0)
    assert.deepEqual(delivery.due(0), ['n2'])
    assert.deepEqual([delivery.has('n1'), delivery.has('n2')], [true, false])
    assert.equal(delivery.complete, false)
    delivery.acknowledge('n2')
    assert.equal(delivery.complete, true)
    assert.deepEqual(delivery.due(10_000), [])
  })
})

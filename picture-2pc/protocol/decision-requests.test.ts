import { strict as assert } from 'node:assert'
import { describe, test } from 'node:test'
import { DecisionRequests } from './decision-requests.ts'
import { decisionRequestTiming } from './test/build.ts'

describe('DecisionRequests', () => {
  test('participant: the first DecisionRequest waits for the configured delay, and is not repeated while its reply is pending', () => {
    const decisionRequests = new DecisionRequests(decisionRequestTiming)
    decisionRequests.begin('T1', 10)
    assert.deepEqual([...decisionRequests.start(109, true)], [])
    assert.deepEqual([...decisionRequests.start(110, false)], [], 'only a scan looks at the time')
    for (const id of decisionRequests.start(110, true)) decisionRequests.asked(id, ['c'])
    assert.deepEqual([...decisionRequests.start(100_000, true)], [], 'the round is open')
  })

  test('participant: DecisionRequests are repeated indefinitely, with a capped backoff', () => {
    const decisionRequests = new DecisionRequests(decisionRequestTiming)
    let now = 0
    decisionRequests.begin('T1', now, 0)
    for (const delay of [100, 150, 225, 337.5, 400, 400, 400]) {
      assert.deepEqual([...decisionRequests.start(now, true)], ['T1'])
      decisionRequests.asked('T1', ['c'])
      assert.equal(decisionRequests.answered('T1', 'c'), true)
      assert.equal(decisionRequests.scheduleRetry('T1', now), delay)
      assert.deepEqual([...decisionRequests.start(now + delay - 1, true)], [])
      now += delay
    }
  })

  test('participant: a round of DecisionRequests ends when every queried node has replied; duplicate or unasked replies are ignored', () => {
    const decisionRequests = new DecisionRequests(decisionRequestTiming)
    decisionRequests.begin('T1', 0)
    assert.equal(decisionRequests.answered('T1', 'n2'), null, 'nobody was asked')
    decisionRequests.asked('T1', ['n2', 'n3'])
    assert.equal(decisionRequests.answered('T1', 'n1'), null)
    assert.equal(decisionRequests.answered('T1', 'n2'), false)
    assert.equal(decisionRequests.answered('T1', 'n2'), null)
    assert.equal(decisionRequests.answered('T1', 'n3'), true)
    assert.equal(decisionRequests.answered('T2', 'n3'), null)
  })

  test('participant: once a transaction is decided, its DecisionRequests stop and no longer count toward the in-flight limit', () => {
    const decisionRequests = new DecisionRequests(decisionRequestTiming)
    for (let number = 0; number < 100; number += 1) decisionRequests.begin(`T${number}`, 0, 0)
    const asked: string[] = []
    for (const id of decisionRequests.start(0, true)) {
      decisionRequests.asked(id, ['c'])
      asked.push(id)
    }
    assert.equal(asked.length, 64)
    assert.deepEqual([...decisionRequests.start(0, false)], [])
    decisionRequests.end('T0')
    decisionRequests.end('T64')
    assert.equal(decisionRequests.answered('T0', 'c'), null)
    assert.equal(decisionRequests.scheduleRetry('T0', 0), 0)
    const next: string[] = []
    for (const id of decisionRequests.start(0, false)) {
      decisionRequests.asked(id, ['c'])
      next.push(id)
    }
    assert.deepEqual(next, ['T65'])
    decisionRequests.asked('T0', ['c'])
    decisionRequests.end('T1')
    assert.deepEqual([...decisionRequests.start(0, false)].slice(0, 1), ['T66'])
  })

  test('participant: with ten thousand transactions in doubt, requests in flight are bounded and all are eventually sent', () => {
    const decisionRequests = new DecisionRequests(decisionRequestTiming)
    for (let number = 0; number < 10_000; number += 1) decisionRequests.begin(`T${number}`, 0, 0)
    const open: string[] = []
    const asked = new Set<string>()
    const ask = (scan: boolean) => {
      for (const id of decisionRequests.start(0, scan)) {
        decisionRequests.asked(id, ['c'])
        open.push(id)
        asked.add(id)
      }
    }
    ask(true)
    while (open.length > 0) {
      assert.ok(open.length <= 64)
      const id = open.shift()
      assert.ok(id !== undefined)
      decisionRequests.answered(id, 'c')
      decisionRequests.end(id)
      ask(false)
    }
    assert.equal(asked.size, 10_000)
  })
})

import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { CodedError } from '../errors.ts'
import { ResponseBudget, type ResponseLimits } from './response-budget.ts'

const BOUNDS: ResponseLimits = {
  buildingBytes: 100,
  connectionBytes: 20,
  totalBytes: 30,
  waiting: 3,
  waitMs: 30_000,
}

/** A call of a client. When `end` is called, the client has read the reply or has given up. */
class Call {
  readonly peer: string
  #ends: (() => void)[] = []

  constructor(peer: string) {
    this.peer = peer
  }

  readonly onEnd = (action: () => void): void => {
    this.#ends.push(action)
  }

  end(): void {
    for (const action of this.#ends.splice(0)) action()
  }
}

const make = async () => 'a list'
const turn = () => new Promise((resolve) => setImmediate(resolve))
const refused = (code: string) => (error: unknown) =>
  error instanceof CodedError && error.code === code

describe('the memory budget for unread responses', () => {
  test('ResponseBudget: a connection over its budget waits without blocking other connections', async () => {
    const lists = new ResponseBudget(BOUNDS)
    const slow = [new Call('slow'), new Call('slow'), new Call('slow')] as const
    for (const call of slow.slice(0, 2)) assert.equal(await lists.respond(call, 10, make), 'a list')
    const third = lists.respond(slow[2], 10, make)
    assert.equal(await lists.respond(new Call('other'), 10, make), 'a list')
    assert.equal(lists.unreadBytes, 30)
    slow[0].end()
    assert.equal(await third, 'a list')
    assert.equal(lists.unreadBytes, 30)
  })

  test('a request that waits too long for memory for its response is rejected as OVERLOADED, and leaves no memory reserved', async () => {
    const lists = new ResponseBudget({ ...BOUNDS, waitMs: 20 })
    const calls = Array.from({ length: 3 }, () => new Call('slow'))
    const ends = await Promise.allSettled(calls.map((call) => lists.respond(call, 10, make)))
    assert.deepEqual(
      ends.map(({ status }) => status),
      ['fulfilled', 'fulfilled', 'rejected'],
    )
    assert(refused('OVERLOADED')((ends[2] as PromiseRejectedResult).reason))
    for (const call of calls) call.end()
    assert.equal(lists.unreadBytes, 0)
    assert.equal(await lists.respond(new Call('slow'), 20, make), 'a list')
  })

  test('ResponseBudget: requests beyond the queue limit are rejected at once', async () => {
    const lists = new ResponseBudget(BOUNDS)
    const calls = Array.from({ length: 6 }, () => new Call('slow'))
    const asked = calls.map((call) => lists.respond(call, 10, make))
    const settled = Promise.allSettled(asked)
    await assert.rejects(asked[5] ?? Promise.resolve(), refused('OVERLOADED'))
    calls[0]?.end()
    calls[1]?.end()
    assert.equal(await asked[3], 'a list')
    for (const call of calls) call.end()
    await settled
  })

  test('ResponseBudget: a request that is cancelled while queued frees its slot', async () => {
    const lists = new ResponseBudget(BOUNDS)
    const calls = Array.from({ length: 4 }, () => new Call('slow'))
    const made: number[] = []
    const asked = calls.map((call, i) => lists.respond(call, 10, async () => made.push(i)))
    const settled = Promise.allSettled(asked)
    await turn()
    calls[2]?.end()
    calls[0]?.end()
    await settled
    assert.deepEqual(made, [0, 1, 3])
    calls[1]?.end()
    calls[3]?.end()
    assert.equal(lists.unreadBytes, 0)
  })

  test('ResponseBudget: responses to simultaneous requests are built over several event-loop turns', async () => {
    const lists = new ResponseBudget({ ...BOUNDS, buildingBytes: 10, totalBytes: 1000 })
    let made = 0
    const asked = Array.from({ length: 3 }, (_, i) =>
      lists.respond(new Call(`${i}`), 10, async () => {
        made += 1
      }),
    )
    const seen: number[] = []
    for (let i = 0; i < 6; i += 1) {
      await turn()
      seen.push(made)
    }
    await Promise.all(asked)
    assert.equal(made, 3)
    assert(seen.includes(1) && seen.includes(2), `made by turn: ${seen}`)
  })

  test('ResponseBudget admits a response larger than the whole budget if no other is pending, and leaks no budget if building it fails', async () => {
    const lists = new ResponseBudget(BOUNDS)
    const call = new Call('big')
    assert.equal(await lists.respond(call, 5000, make), 'a list')
    call.end()
    const failing = new Call('big')
    const failure = lists.respond(failing, 5000, () => Promise.reject(new Error('no leader')))
    await assert.rejects(failure, /no leader/)
    failing.end()
    assert.equal(lists.unreadBytes, 0)
  })
})

test('under the memory limit for responses, a steady stream of small responses does not starve a large one', async () => {
  const lists = new ResponseBudget({ ...BOUNDS, connectionBytes: 30 })
  let last = new Call('small')
  await lists.respond(last, 10, make)
  const large = new Call('large')
  let isMade = false
  const made = lists.respond(large, 30, async () => {
    isMade = true
    large.end()
  })
  // Each small one begins before the one before it ends, so they never leave room by themselves.
  for (let small = 0; small < 100 && !isMade; small += 1) {
    const next = new Call('small')
    const asked = lists.respond(next, 10, make)
    last.end()
    await asked
    last = next
  }
  assert(isMade)
  await made
})

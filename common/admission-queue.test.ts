import assert from 'node:assert/strict'
import { type TestContext, test } from 'node:test'
import fc from 'fast-check'
import { AdmissionQueue, MAX_OVERTAKES, type Ticket } from './admission-queue.ts'

const STALL = { minBytes: 100, ms: 800 }

/** A queue on a mocked clock. `enter` adds a client whose progress the function tells. */
function start(t: TestContext, capacity: number, connectionCapacity = Infinity, maxCreditMs = 0) {
  t.mock.timers.enable({ apis: ['setInterval'] })
  const queue = new AdmissionQueue({
    capacity,
    connectionCapacity,
    stall: { ...STALL, maxCreditMs },
  })
  const evicted: string[] = []
  const enter = (connection: string, progress: () => number | null = () => 0) =>
    queue.enter({ connection, transfer: { progress, evict: () => evicted.push(connection) } })
  const pass = (ms: number) => {
    for (let passed = 0; passed < ms; passed += 100) t.mock.timers.tick(100)
  }
  return { enter, pass, evicted }
}

test('AdmissionQueue: a freed permit goes at once to the oldest waiter', () => {
  const queue = new AdmissionQueue({ capacity: 3 })
  const tickets = Array.from({ length: 1000 }, () => queue.enter())
  for (const [index, ticket] of tickets.slice(0, -4).entries()) {
    ticket.release()
    assert.equal(tickets[index + 3]?.state, 'holding')
    assert.equal(tickets[index + 4]?.state, 'waiting')
  }
})

test('AdmissionQueue: a client queued behind a thousand stalled clients waits for only one stall timeout, not a thousand', (t) => {
  const { enter, pass } = start(t, 1)
  for (let count = 0; count < 1000; count += 1) enter('stalled')
  const clients = Array.from({ length: 10 }, () => enter('new'))
  pass(STALL.ms)
  for (const client of clients.toReversed()) {
    assert.equal(client.state, 'holding')
    client.release()
  }
})

test('AdmissionQueue: an admitted client is evicted only if its transfer has stalled and the eviction lets a waiting client in', (t) => {
  const { enter, pass, evicted } = start(t, 4, 1)
  let bytes = 0
  enter('moving', () => (bytes += 20))
  enter('waits for the server', () => null)
  enter('stalled')
  pass(100)
  enter('stalled later')
  enter('moving')
  pass(10 * STALL.ms)
  assert.deepEqual(evicted, [])
  const client = enter('new')
  pass(10 * 100)
  assert.deepEqual(evicted.slice(0, 1), ['stalled'])
  assert.notEqual(client.state, 'waiting')
  assert.equal(evicted.length, 1)
})

for (const [burst, pauseMs] of [
  [500, 5 * STALL.ms],
  [100_000, 10 * STALL.ms],
] as const) {
  test(`AdmissionQueue: an admitted client that sends ${burst} bytes every ${pauseMs} ms is not evicted as stalled`, (t) => {
    const { enter, pass, evicted } = start(t, 1, Infinity, 10 * STALL.ms)
    let bytes = 0
    enter('bursts', () => bytes)
    enter('waits')
    for (let round = 0; round < 20; round += 1) {
      bytes += burst
      pass(pauseMs)
    }
    assert.deepEqual(evicted, [])
    pass(STALL.ms + 100)
    assert.deepEqual(evicted, ['bursts'])
  })
}

test('AdmissionQueue: under random load, admitted requests never exceed the capacity, and no waiting request starves', () => {
  const request = fc.record({ weight: fc.integer({ min: 1, max: 4 }), connection: fc.nat(2) })
  const step = fc.record({ request, hasStalled: fc.boolean() })
  const steps = fc.array(step, { minLength: 600, maxLength: 600 })
  fc.assert(
    fc.property(steps, (all) => {
      const queue = new AdmissionQueue({ capacity: 6, connectionCapacity: 4 })
      let open: { ticket: Ticket; weight: number; connection: number; since: number }[] = []
      for (const [now, { request, hasStalled }] of all.entries()) {
        open.push({ ticket: queue.enter(request), ...request, since: now })
        const holders = open.filter(({ ticket }) => ticket.state === 'holding')
        const sum = (some: typeof open) => some.reduce((total, { weight }) => total + weight, 0)
        assert(holders.length > 0 && sum(holders) <= 6)
        assert.equal(queue.held, sum(holders))
        assert(sum(holders.filter(({ connection }) => connection === request.connection)) <= 4)
        // Ten clients, each of which asks again when it is done.
        if (open.length === 10) holders[0]?.ticket.release(hasStalled)
        open = open.filter(({ ticket }) => ticket.state !== 'released')
        // Each waiter ahead is overtaken, and then waits for the holders of its connection and for the others.
        assert(open.every(({ since }) => now - since <= 10 * (MAX_OVERTAKES + 4 + 6)))
      }
    }),
    { numRuns: 30, endOnFailure: true },
  )
})

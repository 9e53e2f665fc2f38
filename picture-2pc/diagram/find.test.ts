import assert from 'node:assert/strict'
import { test } from 'node:test'
import { toText } from '../../common/sequence/text.ts'
import { type Faults, gather } from '../../common/traces/gather.ts'
import { KEPT_AT_ONCE } from '../../common/traces/sampler.ts'
import { TransactionTracer } from '../shell/event-stream/tracer.ts'
import { findTransaction } from './find.ts'
import { pictureSequence } from './sequence.ts'

/** The coordinator `c` with the shipped tracer, and the silent participant `p`. `told`: the faults that `c` knows of. */
function cluster(told: Faults = []) {
  const clock = { now: 0, setBack: 0 }
  const wallTime = () => clock.now - clock.setBack
  const tracer = new TransactionTracer({
    node: 'c',
    wallTime,
    monotonicTime: () => clock.now,
    faults: () => told,
  })
  const begin = (transactionId: string) => {
    clock.now += 1
    tracer.observe({ kind: 'began', transactionId, filename: 'x', operation: 'delete' })
  }
  const hear = (transactionId: string) => {
    clock.now += 100
    tracer.keep(transactionId, {
      kind: 'message',
      direction: 'received',
      type: 'Ack',
      from: 'p',
      to: 'c',
      number: 1,
      transactionId,
    })
  }
  const sources = [
    { node: 'c', read: async () => tracer.store.read('transaction') },
    { node: 'p', read: async () => 'silent' as const },
  ]
  const draw = async (supervised: Faults = []) => {
    const found = findTransaction(await gather(sources, 'transaction', supervised, wallTime), '')
    return 'missing' in found ? found.missing : toText(pictureSequence(found))
  }
  return { clock, begin, hear, draw }
}

const killOf = (node: string, time: number): Faults => [
  { node, time, kind: 'fault', fault: 'kill' },
]

test('after the clock is set back, the next transaction is the latest', async () => {
  const { clock, begin, draw } = cluster()
  begin('old')
  clock.setBack = 3_600_000
  begin('new')
  assert.match(await draw(), /^Transaction new/)
})

test('after a burst, the foot says that later transactions were not kept', async () => {
  const { clock, begin, draw } = cluster()
  for (let id = 0; id < KEPT_AT_ONCE; id += 1) begin(`t${id}`)
  assert.doesNotMatch(await draw(), /sample/)
  begin('skipped')
  assert.match(await draw(), /^Transaction t39.*Later transactions were not kept/s)
  clock.now += 1000
  begin('calm')
  assert.doesNotMatch(await draw(), /sample/)
})

test('a kill by npm start is drawn in its own cluster only, and what arrives after it was sent before', async () => {
  const { begin, hear, draw } = cluster()
  begin('t')
  hear('t')
  assert.doesNotMatch(await draw(killOf('3', 50)), /kill/)
  assert.match(await draw(killOf('p', 50)), /is killed.*Ack · sent before the kill/s)
})

test('a kill that only another node remembers is not drawn once the killed one is heard again', async () => {
  const { begin, hear, draw } = cluster(killOf('p', 0))
  begin('t')
  assert.match(await draw(), /is killed/)
  hear('t')
  assert.doesNotMatch(await draw(), /kill/)
})

test('a fragment of a transaction that the coordinator has left out is not the latest', async () => {
  const { begin, hear, draw } = cluster()
  for (let id = 0; id <= KEPT_AT_ONCE; id += 1) begin(`t${id}`)
  hear(`t${KEPT_AT_ONCE}`)
  assert.match(await draw(), /^Transaction t39.*Later transactions were not kept/s)
})

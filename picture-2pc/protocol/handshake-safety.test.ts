import assert from 'node:assert/strict'
import { test } from 'node:test'
import fc from 'fast-check'
import { CoordinatorDisks, NAMES, Process } from './test/coordinator-disks.ts'

// The argument in handshake.ts, in stories with more faults than the explorer tries in `npm test`.

/** T0 is committed on the disk of `original`, and no participant has heard that. `copy` is from before T0. */
function undelivered() {
  const world = new CoordinatorDisks()
  const original = world.start([])
  const copy = [...original.disk]
  world.decide(original)
  original.waiting = []
  return { world, original, copy }
}

test('a coordinator on a stale disk clone is fenced if even one participant knows of a commit that the clone lacks', () => {
  const { world, original, copy } = undelivered()
  world.ask('n1', new Process(original.disk))
  assert.equal(world.decisionOf('n1', 'T0'), 'commit')
  const stale = world.start(copy)
  world.ask('n2', stale)
  world.assertAgreement()
  assert(stale.core.fenced)
})

test('once a coordinator on a stale disk clone has presumed abort, the original coordinator cannot make a participant commit', () => {
  const { world, original, copy } = undelivered()
  world.ask('n1', world.start(copy))
  assert.equal(world.decisionOf('n1', 'T0'), 'abort')
  world.ask('n2', new Process(original.disk))
  world.assertAgreement()
})

test('a coordinator replaced by its clone is fenced when it restarts, even if yet another coordinator has since started on an empty disk', () => {
  const { world, original, copy } = undelivered()
  world.ask('n1', world.start(copy))
  assert.equal(world.decisionOf('n1', 'T0'), 'abort')
  world.start([])
  const back = world.start(original.disk)
  world.round(back)
  world.assertAgreement()
  assert(back.core.fenced)
})

test('participants agree on every outcome even if three instances of the coordinator compete, on the original, a cloned and an empty disk', () => {
  const world = new CoordinatorDisks()
  const original = world.start([])
  world.decide(original)
  world.round(original)
  const [copy, empty] = [new Process([...original.disk]), new Process([])]
  for (const each of [copy, empty]) {
    world.round(each)
    world.send(each, 'n1')
  }
  world.reconnect(original, 'n1')
  world.decide(original)
  world.send(original, 'n1')
  world.send(copy, 'n2')
  world.ask('n2', copy)
  world.assertAgreement()
  assert(original.core.fenced)
})

const STEPS = [
  ...['restart', 'restart', 'copy', 'copy', 'empty', 'decide', 'decide', 'reconnect'],
  ...['round', 'round', 'round', 'send', 'send', 'lose', 'ask', 'ask', 'ask', 'crash', 'ask peers'],
]

test('participants never decide differently when coordinators run concurrently on original, cloned and empty disks at random', () => {
  const step = fc.tuple(fc.constantFrom(...STEPS), fc.nat(), fc.constantFrom(...NAMES), fc.nat())
  const story = fc.array(step, { minLength: 1, maxLength: 40, size: 'max' })
  const tell = (
    isDelivered: boolean,
    steps: typeof story extends fc.Arbitrary<infer T> ? T : never,
  ) => {
    const { world, original } = undelivered()
    if (isDelivered) world.round(original)
    const running = [original]
    for (const [what, which, name, length] of steps) {
      // Half of the steps are of the coordinator that was started last.
      const at = which % 2 === 0 ? running.length - 1 : (which >> 1) % running.length
      const process = running[at] ?? assert.fail()
      const { disk } = process
      if (what === 'restart') running.push(new Process(running.splice(at, 1)[0]?.disk ?? []))
      if (what === 'copy') running.push(new Process(disk.slice(0, 1 + (length % disk.length))))
      if (what === 'empty') running.push(length % 2 ? world.start([]) : new Process([]))
      if (what === 'reconnect') world.reconnect(process, name)
      if (what === 'decide') world.decide(process)
      if (what === 'round') world.round(process)
      if (what === 'send' || what === 'lose') world.send(process, name, what === 'send')
      if (what === 'ask' || what === 'ask peers') world.ask(name, process, what === 'ask peers')
      if (what === 'crash') world.restart(name)
    }
    world.assertAgreement()
  }
  fc.assert(fc.property(fc.boolean(), story, tell), {
    numRuns: Number(process.env['RUNS'] ?? 3_000),
  })
})

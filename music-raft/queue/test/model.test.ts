import assert from 'node:assert/strict'
import { test } from 'node:test'
import fc from 'fast-check'
import { QueueMachine } from '../queue.ts'
import { crowded, NaiveQueue } from './model.ts'
import { ADD, Replica } from './support.ts'

const histories = fc.array(crowded, { maxLength: 250, size: 'max' })

test('queue: any command sequence gives the same answers as a sorted-array model', () => {
  fc.assert(
    fc.property(histories, (commands) => {
      const machine = new QueueMachine()
      const naive = new NaiveQueue()
      for (const command of commands) {
        const outcome = machine.apply(command)
        const { code, codes, id, track, position, total, replayed } = outcome
        const [title, votes] = [track?.title ?? null, track?.votes ?? null]
        assert.deepEqual(
          { code, codes, id, title, votes, position, total, replayed },
          naive.apply(command),
        )
      }
      const { tracks } = machine.queuePage({ offset: 0, limit: 1000 })
      const played = machine.historyPage({ offset: 0, limit: 1000 }).tracks
      const fields = (list: readonly { id: string; votes: number; title: string }[]) =>
        list.map(({ id, votes, title }) => [id, votes, title])
      assert.deepEqual(fields(tracks), fields(naive.queue))
      assert.deepEqual(fields(played), fields(naive.history))
      assert.equal(machine.sessionCount, naive.sessions.length)
      for (const [i, { id }] of naive.queue.entries()) assert.equal(machine.track(id), tracks[i])
    }),
    { numRuns: 300 },
  )
})

test('two replicas are the same at every index, also when one began from a snapshot', () => {
  fc.assert(
    fc.property(histories, fc.nat(250), (commands, at) => {
      const one = new QueueMachine()
      let two = new QueueMachine()
      for (const [index, command] of commands.entries()) {
        if (index === at) two = new QueueMachine(one.snapshot())
        assert.deepEqual(one.apply(command), two.apply(command))
        assert.equal(one.stateHash(), two.stateHash())
      }
      assert.deepEqual(one.snapshot(), two.snapshot())
    }),
    { numRuns: 100 },
  )
})

test('a queue snapshot is unaffected by commands applied after it was taken', () => {
  fc.assert(
    fc.property(histories, histories, (before, after) => {
      const machine = new QueueMachine()
      for (const command of before) machine.apply(command)
      const snapshot = machine.snapshot()
      const then = structuredClone(snapshot)
      for (const command of after) machine.apply(command)
      assert.deepEqual(snapshot, then)
    }),
    { numRuns: 60 },
  )
})

test('queue: if one replica skips a command and ends up with a different queue, its state hash differs too', () => {
  fc.assert(
    fc.property(histories, fc.nat(), (commands, at) => {
      const [one, two] = [new QueueMachine(), new QueueMachine()]
      for (const [index, command] of commands.entries()) {
        one.apply(command)
        if (index !== at % commands.length) two.apply(command)
      }
      if (JSON.stringify(one.snapshot().queue) === JSON.stringify(two.snapshot().queue)) return
      assert.notEqual(one.stateHash(), two.stateHash())
    }),
    { numRuns: 200 },
  )
})

test('queue: 5,000 tracks are still sorted by votes, then by arrival, after 20,000 up- and downvotes', () => {
  const replica = new Replica()
  const naive = new Map<string, { votes: number; arrival: number }>()
  for (let i = 0; i < 5000; i++) {
    replica.do(ADD(`${i}`))
    naive.set(`${i}`, { votes: 0, arrival: i })
  }
  for (let i = 0; i < 20_000; i++) {
    const id = `${(i * 7919) % 5000}`
    const up = i % 3 > 0
    replica.do({ kind: 'VOTE', id, up })
    const item = naive.get(id) ?? assert.fail()
    item.votes += up ? 1 : -1
  }
  const sorted = [...naive].sort(([, a], [, b]) => b.votes - a.votes || a.arrival - b.arrival)
  assert.deepEqual(
    replica.ids(),
    sorted.map(([id]) => id),
  )
  assert.equal(replica.do(ADD(sorted[3333]?.[0] ?? '')).position, 3334)
})

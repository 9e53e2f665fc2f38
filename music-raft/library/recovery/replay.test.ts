import assert from 'node:assert/strict'
import { test } from 'node:test'
import { RaftLog } from '../../raft/log.ts'
import type { Entry } from '../../raft/messages.ts'
import type { LastResults } from '../../shell/storage/identity.ts'
import { type AnyMachine, defineMachine } from '../machine/machine.ts'
import { BATCH, encodeRegistration, encodeWrites } from '../replica/batch.ts'
import { Replica } from '../replica/replica.ts'
import { replayAll } from './replay.ts'
import { diskOf } from './test/disks.ts'

const ENTRIES = [
  encodeRegistration({ client: 'c', request: 1, node: 1, commands: ['push'] }),
  encodeWrites('c', 2, ['["push",7]']),
].map((data, at): Entry => ({ index: at + 1, term: 1, command: BATCH, data, encoded: data }))

function machineWith(result: object): AnyMachine {
  return defineMachine({
    name: 'list',
    initial: (): number[] => [],
    commands: { push: (items, item: number) => items.push(item) && result },
    save: (items) => items,
    load: (rows) => rows,
  }) as unknown as AnyMachine
}

function lastRun(): LastResults {
  const replica = new Replica(machineWith({ a: 1, b: 2 }))
  for (const entry of ENTRIES) replica.apply(entry)
  return { index: 2, term: 1, hash: replica.stateHash(), sum: replica.results.sum }
}

for (const [what, result, recorded, differs] of [
  ['the same result', { a: 1, b: 2 }, {}, false],
  ['another order of keys', { b: 2, a: 1 }, {}, false],
  ['another value', { a: 1, b: 3 }, {}, true],
  ['the same result, and a record without a sum', { a: 1, b: 2 }, { sum: undefined }, false],
  ['another value after the recorded entry', { a: 1, b: 3 }, { index: 3 }, false],
] as const) {
  test(`recovery: a replay with ${what} ${differs ? 'differs' : 'does not differ'}`, async () => {
    const log = new RaftLog({ index: 0, term: 0 }, ENTRIES)
    const disk = diskOf('node', '0:0', { log, lastResults: [{ ...lastRun(), ...recorded }] })
    const disks = { present: [disk], startFrom: null }
    const { replays, replica } = await replayAll([disk], log, disks, machineWith(result))
    assert.deepEqual(replays[0].differing, differs ? [disk] : [])
    assert.deepEqual([replays[0].rows, replica.state], [1, [7]])
  })
}

for (const [what, result, differs] of [
  ['the same result', { a: 1, b: 2 }, false],
  ['another result', { a: 1, b: 3 }, true],
] as const) {
  test(`recovery: a snapshot with ${what} at its own index ${differs ? 'differs' : 'does not differ'}`, async () => {
    const machine = machineWith(result)
    const saved = new Replica(machine)
    for (const entry of ENTRIES) saved.apply(entry)
    const disk = diskOf('node', '2:1', {
      lastResults: [lastRun()],
      async *readSnapshot() {
        yield* saved.snapshot()
      },
    })
    const disks = { present: [disk], startFrom: null }
    const { replays } = await replayAll([disk], disk.log, disks, machine)
    assert.deepEqual(replays[0].differing, differs ? [disk] : [])
  })
}

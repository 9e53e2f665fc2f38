import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { StorageFailure } from '../../common/disk/storage-errors.ts'
import { MemoryDisk } from '../../common/record-log/test/memory-disk.ts'
import { eventually } from '../../test/support/child.ts'
import type { ReplicatedNode } from './assembly.ts'
import { ListMachine } from './test/list-machine.ts'
import { lonelyNode } from './test/open-node.ts'

const directory = '/data'

function add(node: ReplicatedNode, text: string, command = 'ADD'): Promise<string> {
  const how = { method: 'Add', brief: false, triedFrom: 0, isIdempotent: false, isPatient: true }
  return node.write({ command, data: Buffer.from(text), ...how }, 60_000).then(String)
}

function named(name: string, kinds: Record<string, number> = { ADD: 1 }): ListMachine {
  return Object.assign(new ListMachine(), { name, kinds })
}

test('a node keeps a custom state machine’s state across a restart, and refuses a disk written by a different state machine', async () => {
  const disk = { directory, fileSystem: new MemoryDisk() }
  for (const expected of ['1', '2']) {
    const { node, wire } = await lonelyNode(disk, 1, named('list', { ADD: 1, UNUSED: 7 }))
    node.start()
    assert.equal(await add(node, 'a'), expected)
    await assert.rejects(add(node, 'a', 'PLAY'), { code: 'INVALID_ARGUMENT' })
    assert.equal(node.status().logVersion, 7)
    await Promise.all([node.stop(), node.stop(), node.stopped])
    assert(wire.isClosed)
    await assert.rejects(add(node, 'a'), { code: 'STOPPING' })
  }
  for (const other of [named('other'), new ListMachine()]) {
    await assert.rejects(lonelyNode(disk, 1, other), /belongs to the state machine "list"/)
  }
  await assert.rejects(lonelyNode(disk, 1, named('list', {})), /newer build.* of the kind ADD/)
})

test('a state machine that declares an invalid or reserved log entry type is rejected before anything is written to disk', async () => {
  const fileSystem = new MemoryDisk()
  for (const kinds of [{ add: 1 }, { ['A'.repeat(17)]: 1 }, { '': 1 }, { CHECK: 1 }, { ADD: 0 }]) {
    await assert.rejects(
      lonelyNode({ directory, fileSystem }, 1, named('list', kinds)),
      /kind of entry/,
    )
  }
  assert.deepEqual(fileSystem.paths, [])
  const { node } = await lonelyNode(
    { directory, fileSystem },
    1,
    named('list', { ['A'.repeat(16)]: 1 }),
  )
  await node.stop()
})

test('a fatal error stops the Raft node and fails its requests, but does not exit the process', async () => {
  const broken = new Error('broken')
  const fail = () => {
    throw broken
  }
  const failures = {
    disk: (_node, _machine, fileSystem) => {
      fileSystem.fault = () => 'EIO'
    },
    machine: (_node, machine) => {
      machine.apply = fail
    },
    tick: (node) => node.observe({ ticked: fail }),
  } satisfies Record<string, (node: ReplicatedNode, machine: ListMachine, disk: MemoryDisk) => void>
  for (const [what, cause] of Object.entries(failures)) {
    const [machine, fileSystem] = [new ListMachine(), new MemoryDisk()]
    const { node, wire } = await lonelyNode({ directory, fileSystem }, 1, machine)
    const told: boolean[] = []
    node.onReady((ready) => told.push(ready))
    node.start()
    await eventually('it is ready', (see) => see(told).length > 0)
    cause(node, machine, fileSystem)
    if (what !== 'tick') await assert.rejects(add(node, 'a'), { code: 'OUTCOME_UNKNOWN' })
    await assert.rejects(node.stopped, what === 'disk' ? StorageFailure : broken)
    await node.stop()
    await assert.rejects(node.read(), { code: 'STOPPING' })
    assert.deepEqual([told, wire.isClosed], [[true, false], true], what)
  }
})

test('stopping a node fails its pending writes instead of waiting for a leader or for a stuck disk write', async () => {
  const waiting = await lonelyNode({ directory, fileSystem: new MemoryDisk() }, 3)
  waiting.node.start()
  const refused = assert.rejects(add(waiting.node, 'a'), { code: 'STOPPING' })
  await waiting.node.stop()
  await refused

  const { node } = await lonelyNode({ directory, fileSystem: new MemoryDisk() })
  node.start()
  await add(node, 'a')
  node.disk.storage.save = () => new Promise(() => undefined)
  const unknown = assert.rejects(add(node, 'b'), { code: 'OUTCOME_UNKNOWN' })
  await sleep(50)
  await Promise.all([node.stop(), node.stopped, unknown])
})

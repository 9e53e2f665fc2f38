import assert from 'node:assert/strict'
import { test } from 'node:test'
import { MemoryDisk } from '../../../common/record-log/test/memory-disk.ts'
import { ListMachine } from '../test/list-machine.ts'
import { dataFolder, nextDataFolder, switchDataFolder } from './data-folder.ts'
import { openDisk } from './disk.ts'

/** What a node does with its disk before it talks to anybody. */
async function open(fileSystem: MemoryDisk) {
  const directory = await dataFolder('/node1', fileSystem)
  return openDisk(1, new ListMachine(), { directory, fileSystem, segmentBytes: 2048 })
}

test('a node can start after a kill or power loss at any step of initializing its empty data directory', async () => {
  let steps = 1
  for (let isDone = false; !isDone; steps += 1) {
    const disk = new MemoryDisk()
    disk.fault = ({ index }) => (index >= steps ? 'crash' : undefined)
    isDone = await open(disk).then(
      () => true,
      () => false,
    )
    const lefts = [disk.kill(), disk.crash(), disk.crash(() => true)]
    for (const [way, left] of lefts.entries()) {
      const { identity, storage } = await open(left).catch((error: unknown) => {
        throw new Error(`step ${steps}, way ${way}`, { cause: error })
      })
      assert.deepEqual([identity.nodeId, identity.hasBegun], [1, false])
      await storage.close()
    }
  }
  assert(steps > 15, `only ${steps} steps`)
})

test('a node whose first start was interrupted halfway through creating its data directory starts again as a new node', async () => {
  const disk = new MemoryDisk()
  disk.put('/node1/current', Buffer.from('data-1\n'))
  assert.equal((await open(disk)).identity.hasBegun, false)
})

test('a Raft node refuses a data directory that belongs to a picture store node, and adds no file to it', async () => {
  const disk = new MemoryDisk()
  disk.put('/node1/identity.json', Buffer.from('{"name":"grpc-node1"}'))
  await assert.rejects(open(disk), { name: 'ConfigError', message: /a process of the pictures/ })
  assert.deepEqual(disk.paths, ['/node1/identity.json'])
})

test('a corrupt byte in the file that points to a node’s current data folder never makes the node pick a wrong folder', async () => {
  const disk = new MemoryDisk()
  await (await open(disk)).storage.close()
  const sound = Buffer.from(disk.bytes('/node1/current'))
  for (const at of sound.keys()) {
    for (let byte = 0; byte < 256; byte += 1) {
      disk.put('/node1/current', Buffer.from(sound).fill(byte, at, at + 1))
      const found = await dataFolder('/node1', disk).catch(({ name }: Error) => name)
      assert.match(found, /^CorruptLog$|data-1$/, `byte ${at} is ${byte}`)
    }
  }
})

test('a node reports corruption instead of starting empty if it has used its data directory but lost the pointer to the active subfolder', async () => {
  const disk = new MemoryDisk()
  await disk.makeDirectory('/node1/data-2')
  disk.put('/node1/data-2/identity.json', Buffer.from('{}'))
  await assert.rejects(open(disk), { name: 'CorruptLog', message: /is missing.*data-2/ })
})

test('a node that is switched to a new, empty data folder treats it as the active one, although its old folder still exists', async () => {
  const disk = new MemoryDisk()
  await (await open(disk)).storage.close()
  const folder = await nextDataFolder('/node1', disk)
  await switchDataFolder(folder, disk)
  assert.equal(await dataFolder('/node1', disk), folder)
})

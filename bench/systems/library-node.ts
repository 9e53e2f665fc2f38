import type * as Library from '../../music-raft/library/index.ts'
import type { KeyValue } from '../../music-raft/library/test/example.ts'
import { READ_NAME } from '../load/client.ts'
import { serveOrders } from '../load/orders.ts'

// A program with a node of examples/key-value in it, which calls that node itself. It uses the build that is shipped.

const VALUE = 'v'.repeat(100)
const SHIPPED: readonly string[] = ['votelab/raft', 'votelab/examples/key-value/machine.mjs']
const [{ openRaft }, { machine }] = (await Promise.all(SHIPPED.map((name) => import(name)))) as [
  typeof Library,
  { machine: KeyValue },
]

const [, , id, dataDir = '', ...addresses] = process.argv
const peers = Object.fromEntries(addresses.map((address, at) => [at + 1, address]))
const node = await openRaft({ id: Number(id), peers, dataDir, machine })
process.on('message', (message) => {
  if (message === 'leader?') void node.ready().then(() => process.send?.(node.status().leader))
})
serveOrders({
  call: async (operation, _node, _slot, key) => {
    if (operation === 'write') return node.write('put', { key, value: VALUE })
    const value = await node.read((values) => values.get(READ_NAME))
    if (value !== VALUE) throw new Error('the key to be read is not there')
  },
})

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type * as Library from '../../music-raft/library/index.ts'
import type { KeyValue } from '../../music-raft/library/test/example.ts'
import { READ_NAME } from '../load/client.ts'
import { serveOrders } from '../load/orders.ts'

// A program with a node of examples/key-value in it, which calls that node itself. It uses the build that is shipped.

const VALUE = 'v'.repeat(100)
const SHIPPED = ['dist/music-raft/library/index.js', 'examples/key-value/machine.mjs']

const [, , checkout = '', mode, id, dataDir = '', ...addresses] = process.argv
const load = (path: string) => import(pathToFileURL(join(checkout, path)).href)
const [{ openRaft }, { machine }] = (await Promise.all(SHIPPED.map(load))) as [
  typeof Library,
  { machine: KeyValue },
]

const peers = Object.fromEntries(addresses.map((address, at) => [at + 1, address]))

/** What has happened since the last `stalls?`. */
export interface Stalls {
  /** The longest turn of the event loop, in CPU time of its thread, which other programs do not stretch. */
  stallMs: number
  electionTimeouts: number
  snapshots: number
}

let stalls: Stalls = { stallMs: 0, electionTimeouts: 0, snapshots: 0 }
const threadMs = () =>
  Number.parseInt(readFileSync('/proc/thread-self/schedstat', 'latin1'), 10) / 1e6

/** Returns the `log` of the node. */
function watch(): (level: string, line: string) => void {
  let last = threadMs()
  setInterval(() => {
    const now = threadMs()
    stalls.stallMs = Math.max(stalls.stallMs, now - last)
    last = now
  }, 5)
  return (_level, line) => {
    if (line.includes('Election Timeout')) stalls.electionTimeouts += 1
    if (line.includes('took a snapshot')) stalls.snapshots += 1
  }
}

const log = mode === 'watched' ? watch() : undefined
const node = await openRaft({ id: Number(id), peers, dataDir, machine, log })
process.on('message', (message) => {
  if (message === 'leader?') void node.ready().then(() => process.send?.(node.status().leader))
  if (message !== 'stalls?') return
  process.send?.(stalls)
  stalls = { stallMs: 0, electionTimeouts: 0, snapshots: 0 }
})
serveOrders({
  call: async (operation, _node, _slot, key) => {
    if (operation === 'write') return node.write('put', { key, value: VALUE })
    const value = await node.read((values) => values.get(READ_NAME))
    if (value !== VALUE) throw new Error('the key to be read is not there')
  },
})

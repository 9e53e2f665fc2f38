import assert from 'node:assert/strict'
import { syncBuiltinESMExports } from 'node:module'
import { join } from 'node:path'
import v8 from 'node:v8'
import protobuf from 'protobufjs'

// A program that watches what the library does to its process. It prints nothing and must end by itself.

const [, , folder = '', ...addresses] = process.argv
const intrusions: string[] = []

process.env = new Proxy(process.env, {
  get: (env, name: string) => {
    const caller = new Error().stack?.split('\n')[2] ?? ''
    if (!/node_modules|node:/.test(caller)) intrusions.push(`reads ${name} ${caller}`)
    return env[name]
  },
  set: (_env, name: string) => intrusions.push(`sets ${name}`) > 0,
})
process.on('newListener', (event) => intrusions.push(`listens for ${String(event)}`))
v8.setFlagsFromString = (flag) => intrusions.push(`sets ${flag}`)
syncBuiltinESMExports()
const decoder = () => [protobuf.util.Long, { ...protobuf.Reader.prototype }]
const before = decoder()

const { openRaft } = await import('../../library/index.ts')
const machine = {
  name: 'count',
  initial: () => [0],
  commands: { count: (state: number[]) => state.push(0) },
  save: (state: number[]) => state,
  load: (rows: number[]) => rows,
}
const peers = Object.fromEntries(addresses.map((address, at) => [at + 1, address]))
const open = (id: number, name = `${id}`) =>
  openRaft({ id, peers, dataDir: join(folder, name), machine })
const nodes = await Promise.all(addresses.map((_, at) => open(at + 1)))
await assert.rejects(open(1, 'port in use'), /has the port in use/)
for (const node of nodes) {
  await node.ready()
  for (let count = 0; count < 50; count++) await node.write('count') // enough for a server to set V8 flags
}
assert.deepEqual(intrusions, [])
assert.deepEqual(decoder(), before)

if (process.env['DISK'] === 'fails') {
  process.emit('SIGUSR2' as 'disconnect') // see failing-disk.ts
  const writes = nodes.map((node) => assert.rejects(node.write('count'), { name: 'RaftError' }))
  await Promise.race(nodes.map((node) => assert.rejects(node.stopped, /EIO/)))
  await Promise.all([...writes, ...nodes.map((node) => node.close())])
} else await Promise.all(nodes.map((node) => node.close()))
setImmediate(() => {
  const closedAt = performance.now()
  process.once('exit', () => assert(performance.now() - closedAt < 1000, 'a timer was left'))
})

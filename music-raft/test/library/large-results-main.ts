import assert from 'node:assert/strict'
import { join } from 'node:path'
import { defineMachine, openRaft } from '../../library/index.ts'

// Three nodes, whose results would fill the heap several times over: when they are written, and when they are replayed.

const SIZE = 500_000
const [, , folder = '', ...addresses] = process.argv
const machine = defineMachine({
  name: 'pages',
  initial: () => [0],
  commands: { page: (state, at: number) => String(at).padEnd(SIZE, String(state.push(0) % 10)) },
  save: (state) => state,
  load: (rows) => rows,
})
const peers = Object.fromEntries(addresses.map((address, at) => [at + 1, address]))
const openAll = () =>
  Promise.all(
    addresses.map((_, at) =>
      openRaft({ id: at + 1, peers, dataDir: join(folder, `${at}`), machine }),
    ),
  )

for (const isFirst of [true, false]) {
  const nodes = await openAll()
  await Promise.all(nodes.map((node) => node.ready()))
  const node = nodes.find((each) => each.status().role !== 'leader') ?? assert.fail()
  const write = async (at: number) => {
    const page = await node.write('page', at)
    assert(page.length === SIZE && page.startsWith(String(at)))
  }
  if (isFirst) await Promise.all(Array.from({ length: 300 }, (_, at) => write(at)))
  assert.equal(await node.read((state) => state.length), 301)
  await Promise.all(nodes.map((each) => each.close()))
}

// Three nodes in a process whose Date is replaced. Arguments: how, a folder, and three addresses.
import { join } from 'node:path'
import { REPLACED_DATES } from '../../../test/support/replaced-date.ts'
import { defineMachine, openRaft } from '../../library/index.ts'

const [how = '', folder = '', ...addresses] = process.argv.slice(2)
const machine = defineMachine({
  name: 'list',
  initial: (): number[] => [],
  commands: { push: (items, item: number) => items.push(item) },
  save: (items) => items,
  load: (rows) => rows,
})
const peers = Object.fromEntries(addresses.map((address, at) => [at + 1, address]))

REPLACED_DATES[how]?.()
const nodes = await Promise.all(
  [1, 2, 3].map((id) => openRaft({ id, peers, dataDir: join(folder, `${id}`), machine })),
)
await Promise.all(nodes.map((node) => node.ready()))
for (const node of nodes) await node.write('push', node.status().id)
for (const node of nodes) console.log(await node.read((items) => items.join()))
await Promise.all(nodes.map((node) => node.close()))

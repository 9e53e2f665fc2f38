// Nodes that no `start` runs, as under Compose, and commands that name a folder with --data.
import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { copyFile, mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import { clusters, endpointsOf } from '../../cli/clusters/clusters.ts'
import { Child, eventually } from '../support/child.ts'
import { Installation } from './installation.ts'

let at: Installation
let nodes: Child[] = []

/** The option for another data folder, which has the same ports and these folders of nodes. */
async function otherFolder(name: string, ...folders: readonly string[]): Promise<string[]> {
  const data = join(at.folder, name)
  for (const folder of ['', ...folders]) await mkdir(join(data, folder))
  await copyFile(join(at.data, 'ports.json'), join(data, 'ports.json'))
  return ['--data', data]
}

const members = () => clusters(at.data)['raft']?.members ?? assert.fail()

before(async () => {
  at = await Installation.create()
  nodes = members().map(({ name, env }) => new Child(name, 'music-raft/server/main.js', env))
  for (const node of nodes) node.start()
  await eventually('the song is queued', async (see) => {
    return see(await at.run(['client', 'add', '--id', 'kept'])).code === 0
  })
})
after(async () => {
  await Promise.all(nodes.map((node) => node.end('SIGKILL')))
  await at[Symbol.asyncDispose]()
})

test('client and backup refuse if the ports answer and no node of the named folder is running', async () => {
  for (const node of ['raft-node1', 'grpc-node1']) {
    const data = await otherFolder(`with-${node}`, node)
    for (const words of ['client remove --id kept', 'backup wrong.gz --cluster raft']) {
      const { code, text } = await at.run([...words.split(' '), ...data])
      assert.equal(code, 1, text)
      assert.match(text, /Compose, leave out --data/)
    }
    const endpoints = endpointsOf(members(), '127.0.0.1')
    assert.match(await at.succeed('client', 'queue', '--endpoints', endpoints, ...data), /kept/)
    await at.succeed('client', '--help', ...data)
  }
  assert(!existsSync(join(at.folder, 'wrong.gz')))
})

test('client and backup serve the folder’s own nodes, and a folder that has only ports.json', async () => {
  for (const [index, data] of [[], await otherFolder('only-ports')].entries()) {
    assert.match(await at.succeed('client', 'queue', ...data), /kept/)
    const saved = await at.succeed('backup', `${index}.gz`, ...data)
    assert.match(saved, /holds 1 queued track/)
    assert.equal(
      /holds the music cluster that runs on this machine/.test(saved),
      index === 1,
      saved,
    )
    assert.doesNotMatch(saved, /other data/)
  }
})

test('the advice of a refused backup names all that a folder needs to reach nodes with TLS', async () => {
  const data = await otherFolder('advised', 'raft-node1')
  const { text } = await at.run(['backup', 'wrong.gz', ...data])
  assert.match(text, /holds only its ports\.json and any certificates/)
})

test('reset says which nodes it has stopped, and that another music cluster still runs', async () => {
  const data = await otherFolder('reset', 'raft-node1')
  await writeFile(join(at.folder, 'reset/raft-node1/LOCK'), '')
  assert.match(
    await at.succeed('reset', ...data),
    /^The nodes of .*reset are stopped, .*\nAnother music cluster still runs, with other data\./,
  )
})

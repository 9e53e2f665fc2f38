import assert from 'node:assert/strict'
import { chmod, readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import * as grpc from '@grpc/grpc-js'
import { readRecording } from '../../common/recording/format.ts'
import { eventually } from './child.ts'
import { type OrdinaryUser, startClusters } from './ordinary-user.ts'

const PICTURES = 'http://127.0.0.1:5001'

/** Does with an installed program what people do in their first minutes. It leaves a picture and a song. */
export async function tryOut(user: OrdinaryUser): Promise<void> {
  const clusters = await startClusters(user, 'start', '--record')
  for (const name of ['gone.png', 'stays.png']) await upload(name)
  const thumbnail = await fetch(`${PICTURES}/thumbnail/stays.png`)
  assert.equal(thumbnail.headers.get('content-type'), 'image/webp', await thumbnail.text())
  const deleted = await fetch(`${PICTURES}/delete-2pc/gone.png`, { method: 'DELETE' })
  assert.equal(deleted.status, 200, await deleted.text())
  await user.run('votelab', 'client', 'add', '--id', '5', '--title', 'Bachelorette')
  await recorded(PICTURES, 4, 'gone.png')
  await recorded('http://127.0.0.1:18081', 5, 'Bachelorette')
  await openLab(user)
  for (const url of [PICTURES, 'http://127.0.0.1:18081']) {
    for (const path of ['/', '/lab', '/metrics'])
      assert.equal((await fetch(url + path)).status, 200, url + path)
  }
  for (const port of [50051, 50061]) assert.match(await reflected(port), /grpc\.health\.v1\.Health/)
  assert.deepEqual(await clusters.stop(), [0, null])
}

/** Finds again what `tryOut` has left, saves it, repairs a node, deletes all and restores it. */
export async function findAgain(user: OrdinaryUser): Promise<void> {
  const clusters = await startClusters(user)
  assert.match(await user.run('votelab', 'client', 'queue'), /title: "Bachelorette"/)
  await eventually('the pictures are served', async (see) => {
    const answer = see(await fetch(`${PICTURES}/list`).catch(() => null))
    return answer?.status === 200
  })
  const list = await (await fetch(`${PICTURES}/list`)).text()
  assert.match(list, /stays\.png/)
  assert.doesNotMatch(list, /gone\.png/)
  assert.match(await user.run('votelab', 'nodes'), /raft-node5 {2}running/)
  await assert.rejects(user.run('votelab'), /1:\n.*\nThese clusters run already.*\n$/)
  assert.match(await user.run('votelab', 'backup', 'all.tar'), /It holds 1 picture.*; 1 queued/)
  await user.run('votelab', 'nodes', 'kill', 'grpc-node2')
  await rm(join(user.folder, 'home/.local/share/votelab/grpc-node2'), { recursive: true })
  await assert.rejects(user.run('votelab', 'doctor'), /\n +\$ votelab repair grpc-node2\n/)
  assert.match(await user.run('votelab', 'repair', 'grpc-node2', '--yes'), /Started grpc-node2/)
  await user.run('votelab', 'nodes', 'kill', '4', 'raft-node5')
  await chmod(join(user.folder, 'home/.local/share/votelab/raft-node5/current'), 0)
  await assert.rejects(
    user.run('votelab', 'nodes', 'start', '5', '4'),
    ({ message }: Error) =>
      /raft-node4 {2}(running|starting)/.test(message) &&
      /raft-node5 has ended again/.test(message),
  )
  assert.match(await user.run('votelab', 'reset'), /are deleted\.\n$/)
  assert.deepEqual(await clusters.stop(), [0, null])
  assert.match(await user.run('votelab', 'restore', 'all.tar'), /\n +\$ votelab( start)?\n$/)
}

/** The pictures are ready a little later than the music. */
async function upload(name: string): Promise<void> {
  await eventually(`${name} is stored`, async (see) => {
    const body = new FormData()
    body.append('file', new Blob([see(await readFile('samples/demo.png'))]), name)
    const answer = see(
      await fetch(`${PICTURES}/upload`, { method: 'POST', body }).catch(() => null),
    )
    return answer?.status === 200
  })
}

/** Every node of the cluster has recorded what happened, and this text is in it. */
async function recorded(url: string, nodes: number, text: string): Promise<void> {
  const file = await (await fetch(`${url}/recording`)).blob()
  const { missing, parts } = await readRecording(file.stream())
  assert.deepEqual([missing, parts.length], [[], nodes])
  assert.ok(JSON.stringify(parts).includes(text))
}

/** The bytes with which server reflection lists the services. It reads .proto files of its packages for that. */
async function reflected(port: number): Promise<string> {
  const client = new grpc.Client(`127.0.0.1:${port}`, grpc.credentials.createInsecure())
  const path = '/grpc.reflection.v1.ServerReflection/ServerReflectionInfo'
  const listServices = () => Buffer.from('3a012a', 'hex')
  const call = client.makeBidiStreamRequest(path, listServices, String, {
    deadline: Date.now() + 60_000,
  })
  call.end({})
  const answers = await call.toArray().finally(() => client.close())
  return answers.join()
}

/** A browser of our own notes which file it is asked to open. */
async function openLab(user: OrdinaryUser): Promise<void> {
  const browser = join(user.folder, 'bin', 'xdg-open')
  const opened = join(user.folder, 'opened')
  await writeFile(browser, `#!/bin/sh\necho "$1" >'${opened}'\n`)
  await chmod(browser, 0o755)
  await user.run('votelab', 'lab')
  const page = async () => (await readFile(opened, 'utf8').catch(() => '')).trim()
  await eventually('the lab is opened', async (see) => see(await page()) !== '')
  assert.match(await readFile(await page(), 'utf8'), /<title>[^<]*<[\s\S]*<script type="module">/)
}

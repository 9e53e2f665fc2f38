// Two people on one machine have the same ports.
import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { copyFile, mkdir, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { usualPorts } from '../../cli/clusters/clusters.ts'
import { readPortMap } from '../../cli/clusters/port-map.ts'
import { eventually } from '../support/child.ts'
import { Installation } from './installation.ts'
import { missing, write } from './users.ts'

async function followRefusal(at: Installation, ...names: readonly string[]): Promise<string> {
  const { code, text } = await at.run(['start', ...names])
  assert.equal(code, 1)
  assert.doesNotMatch(text, /Ctrl-C/)
  await writeFile(join(at.data, 'ports.json'), text.slice(text.lastIndexOf('{')))
  return text
}

test('if a classmate has the ports, the client and backup refuse, and start prints a ports.json with which existing data run', async () => {
  await using mine = await Installation.create()
  await using theirs = await Installation.create()
  await copyFile(join(mine.data, 'ports.json'), join(theirs.data, 'ports.json'))
  mine.settings['SNAPSHOT_ENTRIES'] = '2'
  await mine.start()
  for (const cluster of ['raft', '2pc'] as const) await write(mine, cluster, 'before')
  await mine.succeed('nodes', 'start', '6')
  assert.match((await mine.run(['start'])).text, /Ctrl-C there stops them\.\n$/)
  await mine.stop()

  await theirs.start('raft')
  await write(theirs, 'raft', 'theirs')
  const where = `It was started on ${theirs.data}.`
  for (const words of ['client queue', 'client remove --id theirs', 'backup b.tar']) {
    const { code, text } = await mine.run(words.split(' '))
    assert.deepEqual([code, text.includes(where)], [1, true], text)
  }
  assert.deepEqual(await missing(theirs, 'raft', ['theirs']), [])
  assert(!existsSync(join(mine.folder, 'b.tar')))
  await writeFile(join(mine.folder, 'list.txt'), 'Me - Listed\n')
  for (const words of ['--help', 'add --help', 'completion bash', 'load list.txt --dry-run']) {
    await mine.succeed('client', ...words.split(' '))
  }
  const endpoint = `127.0.0.1:${readPortMap(theirs.data)(50051)}`
  assert.doesNotMatch(await mine.succeed('client', '--endpoints', endpoint, 'queue'), /other data/)
  assert.doesNotMatch(await theirs.succeed('client', 'queue'), /other data/)

  assert.ok((await followRefusal(mine)).includes(where))
  const shared = usualPorts().filter(
    (usual) => readPortMap(mine.data)(usual) === readPortMap(theirs.data)(usual),
  )
  assert.deepEqual(shared, [15156], 'only the stored address of the sixth node stays')
  await mine.start()
  for (const cluster of ['raft', '2pc'] as const) {
    await write(mine, cluster, 'after')
    assert.deepEqual(await missing(mine, cluster, ['before', 'after', 'theirs']), ['theirs'])
  }
  await eventually('both are healthy', async (see) => see(await mine.doctor()).healthy)
})

test('the suggested ports.json keeps the ports of a cluster that runs with the same data', async () => {
  await using mine = await Installation.create()
  await using theirs = await Installation.create()
  await copyFile(join(mine.data, 'ports.json'), join(theirs.data, 'ports.json'))
  await Promise.all([mine.start('2pc'), theirs.start('raft')])
  await followRefusal(mine, 'raft')
  assert.match(await mine.succeed('nodes'), /The music cluster does not run.*http-node1 +running/s)
  await write(mine, '2pc', 'picture')
})

test('backup saves the half that the folder has, although a classmate runs the other half', async () => {
  await using music = await Installation.create()
  await using pictures = await Installation.create()
  await copyFile(join(music.data, 'ports.json'), join(pictures.data, 'ports.json'))
  await Promise.all([music.start('raft'), pictures.start('2pc')])
  await Promise.all([write(music, 'raft', 'song'), write(pictures, '2pc', 'picture')])
  assert.match(
    await music.succeed('backup'),
    /holds 1 queued.*Not in the backup: the picture cluster,/s,
  )
  assert.match(
    await pictures.succeed('backup'),
    /holds 1 picture.*Not in the backup: the music cluster,/s,
  )
  // With data of the other half, a backup that lacks them would be incomplete.
  await mkdir(join(pictures.data, 'raft-node1'))
  const refused = await pictures.run(['backup', 'b.gz'])
  assert.match(refused.text, /No backup was made.*to save only the pictures.*--cluster 2pc/s)
  await pictures.succeed('backup', 'b.gz', '--cluster', '2pc')
})

test('a user who cannot read the secret of start can still name its folder to the client and backup', async () => {
  await using at = await Installation.create()
  await at.start('raft')
  await write(at, 'raft', 'song')
  // Root can read any file, but no folder as a file.
  await rm(join(at.data, 'control-raft'))
  await mkdir(join(at.data, 'control-raft'))
  for (const words of ['client queue', 'backup b.gz --cluster raft']) {
    assert.doesNotMatch(await at.succeed(...words.split(' ')), /taken that place/)
  }
  await rm(join(at.data, 'control-raft'), { recursive: true })
})

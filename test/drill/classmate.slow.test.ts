// Two people on one machine have the same ports.
import assert from 'node:assert/strict'
import { copyFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { usualPorts } from '../../cli/clusters/clusters.ts'
import { readPortMap } from '../../cli/clusters/port-map.ts'
import { eventually } from '../child.ts'
import { Installation } from './installation.ts'
import { missing, write } from './users.ts'

async function followRefusal(at: Installation, ...names: readonly string[]): Promise<string> {
  const { code, text } = await at.run(['start', ...names])
  assert.equal(code, 1)
  assert.doesNotMatch(text, /Ctrl-C/)
  await writeFile(join(at.data, 'ports.json'), text.slice(text.lastIndexOf('{')))
  return text
}

test('if a classmate has the ports, the client says so, and start prints a ports.json with which existing data run', async () => {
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
  const { text, stdout } = await mine.run(['client', 'queue'])
  assert.ok(
    text.includes(
      `goes to the raft that is running, which has other data than ${mine.data}. ${where}`,
    ) && !stdout.includes(where),
    text,
  )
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
  assert.match(await mine.succeed('nodes'), /raft does not run.*http-node1 +running/s)
  await write(mine, '2pc', 'picture')
})

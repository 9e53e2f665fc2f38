import assert from 'node:assert/strict'
import { promises } from 'node:fs'
import { readdir, readFile, writeFile } from 'node:fs/promises'
import { syncBuiltinESMExports } from 'node:module'
import { join } from 'node:path'
import { test } from 'node:test'
import { OperatedCluster } from './operated-cluster.ts'

test('repair keeps a copy of the damaged picture file that it replaces, even on a file system without hard links', async (t) => {
  await using cluster = await OperatedCluster.start()
  await cluster.upload('a')
  const disk = cluster.diskOf('grpc-node2')
  const [blob = ''] = await readdir(join(disk, 'pictures'))
  await writeFile(join(disk, 'pictures', blob), 'damaged')
  t.mock.method(promises, 'link', () =>
    Promise.reject(Object.assign(new Error('no links'), { code: 'EPERM' })),
  )
  syncBuiltinESMExports()
  await cluster.repair('grpc-node2')
  assert.equal(await readFile(join(disk, 'pictures', blob), 'utf8'), 'bytes of a')
  assert.equal(await readFile(join(disk, 'before-refill-1', blob), 'utf8'), 'damaged')
})

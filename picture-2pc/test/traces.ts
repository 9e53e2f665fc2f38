import assert from 'node:assert/strict'
import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { eventually } from '../../test/support/child.ts'
import type { PictureCluster } from './cluster.ts'

/** The files with bytes of pictures, on all participants. */
export async function blobs(cluster: PictureCluster): Promise<number> {
  const folders = cluster.participants.map(({ name }) => join(cluster.folder, name, 'pictures'))
  const lists = await Promise.all(folders.map((folder) => readdir(folder)))
  return lists.reduce((sum, { length }) => sum + length, 0)
}

/** All paths in the folder of the cluster. */
export function allFiles(cluster: PictureCluster): Promise<string[]> {
  return readdir(cluster.folder, { recursive: true })
}

/**
 * Checks after bad input that all processes run, that all participants hold exactly the pictures in `names`,
 * that no other bytes are left, and that nothing is in doubt.
 */
export async function assertUntouched(
  cluster: PictureCluster,
  names: readonly string[],
): Promise<void> {
  for (const { name, running } of cluster.all) assert.equal(running, true, `${name} lives`)
  const { status, body } = await cluster.get('/list')
  assert.equal(status, 200)
  assert.deepEqual(Object.keys(body).sort(), [...names].sort())
  const expected = names.length * cluster.participants.length
  await eventually(
    'no staged bytes are left',
    async (see) => see(await blobs(cluster)) === expected,
  )
  assert.equal(await cluster.inDoubt(), 0)
}

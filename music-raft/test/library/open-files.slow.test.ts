import assert from 'node:assert/strict'
import { existsSync, readdirSync } from 'node:fs'
import { readlink } from 'node:fs/promises'
import { basename } from 'node:path'
import { test } from 'node:test'
import { OLD, Shop } from './recovery/shop.ts'

const DESCRIPTORS = '/proc/self/fd'
const skip = !existsSync(DESCRIPTORS) && `there is no ${DESCRIPTORS}`

test('library: close() and recoverBackup leave no file open', { skip }, async (context) => {
  const shop = await Shop.start(context, 3)
  const { cluster } = shop
  const openFiles = async (): Promise<string[]> => {
    const pathOf = (fd: string) => readlink(`${DESCRIPTORS}/${fd}`).catch(() => '')
    const paths = await Promise.all(readdirSync(DESCRIPTORS).map(pathOf))
    return paths.filter((path) => path.includes(basename(cluster.folder)))
  }
  assert.match((await openFiles()).join(), /check-results/)
  await cluster.close()
  assert.deepEqual(await openFiles(), [])

  await shop.takeSnapshots(OLD)
  assert.deepEqual(await openFiles(), [])

  await shop.open(OLD)
  await cluster.node(1).backup(shop.file)
  await cluster.close()
  await shop.recover(OLD)
  assert.deepEqual(await openFiles(), [])
})

import assert from 'node:assert/strict'
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { Installation } from '../../drill/installation.ts'
import { eventually } from '../../support/child.ts'
import type { Studio } from './scenario.ts'

/** The README's delete, as `votelab diagram` draws it. */
export async function deleteScenario({ folder }: Studio): Promise<void> {
  await using at = await Installation.create()
  await at.start('2pc')
  await eventually('it is ready', async (see) => see(await at.fetch('http-node1', '/readyz')).ok)
  const body = new FormData()
  body.set('file', new Blob([await readFile(join(folder, '../../samples/demo.png'))]), 'demo.png')
  assert.ok((await at.fetch('http-node1', '/upload', { method: 'POST', body })).ok)
  assert.ok((await at.fetch('http-node1', '/delete-2pc/demo.png', { method: 'DELETE' })).ok)
  const { code, stdout, text } = await at.run(['diagram', 'transaction', '--format', 'svg'])
  assert.equal(code, 0, text)
  await writeFile(join(folder, 'delete.svg'), stdout)
}

import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { RaftCluster } from '../music-raft/test/cluster.ts'
import { PictureCluster } from '../picture-2pc/test/cluster.ts'

const MANUAL = join(import.meta.dirname, '../../docs/METRICS.md')

function namesAndTypes(text: string, line: RegExp): string[] {
  return [...text.matchAll(line)].map(([, name, type]) => `${name} ${type}`).sort()
}

async function assertDocumented(heading: string, url: string): Promise<void> {
  const sections = (await readFile(MANUAL, 'utf8')).split(/^## /m)
  const table = sections.find((section) => section.startsWith(heading))
  assert.ok(table, heading)
  const served = await (await fetch(`${url}/metrics`)).text()
  assert.deepEqual(
    namesAndTypes(table, /^\| `(\w+)` \| (\w+) \|/gm),
    namesAndTypes(served, /^# TYPE (?!process_|nodejs_)(\w+) (\w+)$/gm),
  )
}

test('METRICS.md lists exactly the metrics that a music node serves, with their types', async () => {
  await using cluster = await RaftCluster.start({ size: 1 })
  await assertDocumented('Music nodes', `http://127.0.0.1:${(await cluster.leader()).httpPort}`)
})

test('METRICS.md lists exactly the metrics that the coordinator serves, with their types', async (t) => {
  const cluster = await PictureCluster.start({ env: { LOG_LEVEL: 'warn' } })
  t.after(() => cluster.stop())
  await assertDocumented('Coordinator', cluster.url)
})

import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Child } from '../../test/support/child.ts'
import { needsShell } from '../../test/support/needs.ts'
import { needsThorough } from '../../test/support/thorough.ts'
import { NO_VOTE_TIMEOUT, PictureCluster } from './cluster.ts'

const REQUESTS = Number(process.env['REQUESTS'] ?? 120_000)
/** Until then, the caches of votes and of finished transactions fill up. */
const WARM_UP = 50_000
const CLIENTS = 32
/** One object that is kept for each transaction would take more. */
const MAX_GROWTH_BYTES = 2 * 1024 * 1024

async function memoryOf(child: Child): Promise<{ live: number; resident: number }> {
  const line = child.line(/^memory /, { from: child.lines.length })
  child.signal('SIGUSR2')
  return JSON.parse((await line).slice('memory '.length))
}

test('no node’s heap grows under prolonged load, measured after garbage collection', {
  skip: needsShell || needsThorough,
}, async (t) => {
  const preload = `--import=${new URL('../../test/support/report-heap.js', import.meta.url)}`
  await using cluster = await PictureCluster.start({
    env: { ...NO_VOTE_TIMEOUT, LOG_LEVEL: 'warn', NODE_OPTIONS: preload },
  })
  let done = 0
  const work = async (until: number) => {
    while (done < until) {
      const name = `${done}.gif`
      const steps = [
        [200, () => cluster.upload(name, 'GIF89a'.padEnd(2000))],
        [200, () => cluster.like(name)],
        [200, () => cluster.get(`/download/${name}`)],
        [200, () => cluster.get(`/search/${name}`)],
        [200, () => cluster.get('/list?limit=10')],
        [200, () => cluster.deleteEverywhere(name)],
        [409, () => cluster.deleteEverywhere(name)],
      ] as const
      done += steps.length
      for (const [status, send] of steps) assert.equal((await send()).status, status)
    }
  }
  const memoryAfter = async (requests: number) => {
    await Promise.all(Array.from({ length: CLIENTS }, () => work(requests)))
    const all = await Promise.all(cluster.all.map(memoryOf))
    const mebibytes = (bytes: number) => (bytes / 2 ** 20).toFixed(1)
    const shown = all.map(({ live, resident }) => `${mebibytes(live)} of ${mebibytes(resident)}`)
    t.diagnostic(`after ${done} requests, MiB live of resident: ${shown.join(', ')}`)
    return all
  }
  const before = await memoryAfter(WARM_UP)
  for (const [at, { live }] of (await memoryAfter(REQUESTS)).entries()) {
    const growth = live - (before[at]?.live ?? 0)
    assert.ok(growth < MAX_GROWTH_BYTES, `${cluster.all[at]?.name} holds ${growth} bytes more`)
  }
})

import assert from 'node:assert/strict'
import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { copyFile, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { promisify } from 'node:util'
import { RaftCluster } from '../music-raft/test/cluster.ts'
import { PictureCluster } from '../picture-2pc/test/cluster.ts'
import { eventually } from './support/child.ts'
import { freePorts } from './support/ports.ts'

const FOLDER = join(import.meta.dirname, '../../operating')
const run = promisify(execFile)
const isThere = await run('promtool', ['--version']).then(
  () => true,
  () => false,
)
/** Debian's package is called prometheus. */
const skip = isThere ? false : 'needs Prometheus: programs prometheus and promtool'

test('each Prometheus alert fires when it is due and not before, and the configuration is valid', {
  skip,
}, async () => {
  await run('promtool', ['check', 'config', join(FOLDER, 'prometheus.yml')])
  await run('promtool', ['test', 'rules', join(FOLDER, 'alerts.test.yml')])
  const rules = await readFile(join(FOLDER, 'alerts.yml'), 'utf8')
  const tests = await readFile(join(FOLDER, 'alerts.test.yml'), 'utf8')
  for (const [, name = ''] of rules.matchAll(/alert: (\w+)/g)) {
    assert.equal(tests.split(`alertname: ${name}\n`).length, 2, `${name} is tested`)
  }
})

test('the clusters export every metric that the Prometheus alerts use, and NoLeader fires when Raft loses its majority', {
  skip,
}, async () => {
  await using music = await RaftCluster.start({ size: 3 })
  await using pictures = await PictureCluster.start()
  const folder = await mkdtemp(join(tmpdir(), 'alerts-'))
  const targets = [
    ...music.nodes.map(({ httpPort }) => `localhost:${httpPort}`),
    pictures.url.replace('http://127.0.0.1', 'localhost'),
  ]
  const shipped = await readFile(join(FOLDER, 'prometheus.yml'), 'utf8')
  const config = shipped
    .replace(/(?<=targets: ).*18081.*/, JSON.stringify(targets))
    .replace(/5s/g, '1s')
  await writeFile(join(folder, 'prometheus.yml'), config)
  await copyFile(join(FOLDER, 'alerts.yml'), join(folder, 'alerts.yml'))
  const [port] = await freePorts(1)
  const options = [
    `--config.file=${folder}/prometheus.yml`,
    `--storage.tsdb.path=${folder}/data`,
    `--web.listen-address=127.0.0.1:${port}`,
  ]
  const prometheus = spawn('prometheus', options, { stdio: 'ignore' })
  const ask = async (path: string) => {
    const response = await fetch(`http://127.0.0.1:${port}/api/v1/${path}`).catch(() => null)
    if (response?.ok !== true) return null // it is still starting
    return ((await response.json()) as { data: unknown }).data
  }
  try {
    const rules = await readFile(join(FOLDER, 'alerts.yml'), 'utf8')
    const wanted = new Set(rules.match(/\b(up|(raft|picture|disk|tls)_\w+)\b(?=.*$)/gm))
    await eventually('every metric is there', async (see) => {
      const names = see(await ask('label/__name__/values')) as string[] | null
      return names !== null && [...wanted].every((name) => names.includes(name))
    })
    const alerts = async () => JSON.stringify(await ask('alerts'))
    assert.doesNotMatch(await alerts(), /firing/)
    for (const { child } of music.nodes.slice(1)) await child.end('SIGKILL')
    await eventually('the alert fires', async (see) =>
      /"alertname":"NoLeader"[^}]*\}[^}]*\}[^}]*"state":"firing"/.test(see(await alerts())),
    )
  } finally {
    prometheus.kill()
    await once(prometheus, 'exit')
    await rm(folder, { recursive: true })
  }
})

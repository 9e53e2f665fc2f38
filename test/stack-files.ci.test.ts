import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { parse } from 'yaml'
import { clusters } from '../cli/clusters/clusters.ts'
import { nodeFlagsFor } from '../cli/processes/node-flags.ts'
import { readRaftConfig } from '../music-raft/server/config.ts'
import { readCoordinatorConfig } from '../picture-2pc/coordinator/config.ts'
import { readParticipantConfig } from '../picture-2pc/participant/config.ts'
import { flagsOf } from './support/child.ts'

interface Service {
  readonly build?: string
  readonly image?: string
  readonly command: readonly string[]
  readonly environment: Readonly<Record<string, string | number | null>>
  readonly stop_grace_period: string
  readonly volumes: readonly string[]
  readonly ports?: readonly { readonly published: number; readonly mode: string }[]
  readonly deploy?: {
    readonly endpoint_mode: string
    readonly placement: { readonly constraints: readonly string[] }
  }
}

const ROOT = join(import.meta.dirname, '../..')

/** The nodes that a file starts, with every variable at its default. */
async function nodesOf(file: string): Promise<ReadonlyMap<string, Service>> {
  const text = await readFile(join(ROOT, file), 'utf8')
  const plain = text.replace(/\$\{\w+:-(.*?)\}/g, '$1')
  const { services } = parse(plain, { merge: true }) as { services: Record<string, Service> }
  return new Map(
    Object.entries(services).filter(([name]) => /^(raft|http|grpc)-node[1-5]$/.test(name)),
  )
}

/** What a node makes of its environment, without the settings in which the files are meant to differ. */
function settingsOf(name: string, { environment }: Service): object {
  const given = Object.entries(environment)
    .filter(
      ([name, value]) =>
        value !== null && !/PAGE|LOG_FORMAT|TLS_|LOCAL_PORTS|FAULTS|FAST_FAILOVER/.test(name),
    )
    .map(([name, value]) => [name, String(value)])
  const rest = Object.fromEntries(given)
  if (name.startsWith('raft')) return readRaftConfig(rest)
  return name.startsWith('http') ? readCoordinatorConfig(rest) : readParticipantConfig(rest)
}

for (const half of ['2pc', 'raft']) {
  test(`the Swarm stack file of ${half} defines the same nodes as the Compose file, and pins each node to a machine`, async () => {
    const composed = await nodesOf(`docker-compose.${half}.yml`)
    const stacked = await nodesOf(`operating/docker-stack.${half}.yml`)
    assert.deepEqual([...stacked.keys()], [...composed.keys()])
    const published = new Set<number>()
    for (const [name, node] of stacked) {
      const same = composed.get(name)
      assert(same !== undefined)
      // The root of the project has one Dockerfile; docs/MACHINES.md gives its image this name.
      assert.deepEqual([same.build, node.image], ['.', 'picture-2pc-music-raft'])
      assert.deepEqual(node.command, same.command)
      assert.equal(node.stop_grace_period, same.stop_grace_period)
      assert.deepEqual(node.volumes, same.volumes)
      assert.deepEqual(settingsOf(name, node), settingsOf(name, same))
      assert.equal(node.deploy?.endpoint_mode, 'dnsrr')
      assert.match(String(node.deploy.placement.constraints), /^node\.labels\.machine == [123]$/)
      for (const port of node.ports ?? []) {
        assert.equal(port.mode, 'host')
        assert(!published.has(port.published), `two nodes publish port ${port.published}`)
        published.add(port.published)
      }
    }
  })
}

test('the stack file places the music nodes so that a majority survives the loss of any one machine', async () => {
  const nodes = [...(await nodesOf('operating/docker-stack.raft.yml')).values()]
  const machines = nodes.map(({ deploy }) => String(deploy?.placement.constraints))
  for (const machine of new Set(machines)) {
    const left = machines.filter((each) => each !== machine).length
    assert(left > nodes.length / 2, `without ${machine} only ${left} nodes are left`)
  }
})

test('FAST_FAILOVER (an early election if the leader seems down) is on in the Swarm stack file, and off in the Compose file', async () => {
  const files = { 'operating/docker-stack.raft.yml': 'true', 'docker-compose.raft.yml': 'false' }
  for (const [file, expected] of Object.entries(files)) {
    for (const { environment } of (await nodesOf(file)).values()) {
      assert.equal(String(environment['FAST_FAILOVER'] ?? false), expected, file)
    }
  }
})

test('the compose files and the image give the nodes the same flags as npm start', async () => {
  const root = join(import.meta.dirname, '../..')
  const dockerfile = await readFile(join(root, 'Dockerfile'), 'utf8')
  for (const { main } of Object.values(clusters('')).flatMap(({ members }) => members)) {
    assert.deepEqual(flagsOf(root, main), nodeFlagsFor(main))
    assert(dockerfile.includes(`load ${nodeFlagsFor(main).join(' ')} dist/${main}`), main)
  }
})

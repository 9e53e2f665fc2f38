import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { loadSync } from '@grpc/proto-loader'
import { protoPath } from 'grpc-health-check'
import { maintenance } from '../../picture-2pc/operator/maintenance.ts'
import { PictureCluster } from '../../picture-2pc/test/cluster.ts'
import { originalClient, PlainClient } from '../../picture-2pc/test/grpc-clients.ts'
import { assertUntouched } from '../../picture-2pc/test/traces.ts'
import type { Relay } from '../proof/relay.ts'
import { eventually, type See } from '../support/child.ts'
import { SlowDisk } from './slow-disk.ts'

export const COORDINATOR = 'http-node1'
export const ROLES = [COORDINATOR, 'grpc-node1', 'grpc-node3'] as const
const LASTING_MS = 15_000
/** For a busy machine. The simulation checks the 15 s themselves. */
const GRACE_MS = 15_000
const SERVING = 1

/** What can fail at one node. */
interface Parts {
  readonly disk: SlowDisk
  /** They carry the connections that others open to it, and those that it opens. */
  readonly inward: readonly Relay[]
  readonly outward: readonly Relay[]
}

interface Fault {
  inject(parts: Parts): void
  /** The nodes at which this fault keeps transactions from committing. */
  readonly stops: readonly string[]
  readonly isStall?: true
  /** The size of the picture that is uploaded while the fault lasts. */
  readonly bytes?: number
}

const [, ...PARTICIPANTS] = ROLES
const throttle = (bitsPerSecond: number) => (parts: Parts) => {
  for (const relay of [...parts.inward, ...parts.outward]) relay.throttle(bitsPerSecond)
}
const drop = (relays: readonly Relay[]) => {
  for (const relay of relays) relay.cut('there')
}

export const FAULTS = {
  'forced writes hang': { inject: ({ disk }) => disk.hang(), stops: ROLES, isStall: true },
  'reads and writes hang': {
    inject: ({ disk }) => disk.hang('reads and writes'),
    stops: ROLES,
    isStall: true,
  },
  'a forced write takes 3 s': {
    inject: ({ disk }) => disk.crawl({ latencyMs: 3000 }),
    stops: PARTICIPANTS,
  },
  'a disk of 500 kB/s': {
    inject: ({ disk }) => disk.crawl({ bytesPerSecond: 500_000 }),
    stops: [],
    bytes: 8_000_000,
  },
  'a link of 2 Mbit/s': { inject: throttle(2_000_000), stops: [], bytes: 3_000_000 },
  'a link of 128 kbit/s': { inject: throttle(128_000), stops: [], bytes: 300_000 },
  'all that comes to its port is dropped': {
    inject: ({ inward }) => drop(inward),
    stops: PARTICIPANTS,
  },
  'its own connections are dropped': {
    inject: ({ outward }) => drop(outward),
    stops: [COORDINATOR],
  },
  'only new connections to it are dropped': {
    inject: ({ inward }) => {
      for (const relay of inward) relay.dropNewConnections()
    },
    stops: PARTICIPANTS,
  },
} as const satisfies Record<string, Fault>

/** A cluster with one node whose disk and links can have gray failures. `CHECKOUT` names the checkout of another build to run. */
export async function startWith(node: string, env: Readonly<Record<string, string>> = {}) {
  const { CHECKOUT } = process.env
  const cluster = await PictureCluster.create({
    relayed: true,
    env: { LOG_LEVEL: 'warn', ...env },
    ...(CHECKOUT !== undefined && { measured: CHECKOUT }),
  })
  const disk = new SlowDisk(join(cluster.folder, node))
  for (const child of cluster.all) child.start(child.name === node ? disk.environment : {})
  const { mesh } = cluster
  assert.ok(mesh !== null)
  const others = cluster.all.map(({ name }) => name).filter((name) => name !== node)
  const inward = others.map((other) => mesh.relay(other, node))
  const outward = others.map((other) => mesh.relay(node, other))
  const heal = () => {
    disk.heal()
    mesh.heal()
  }
  return { cluster, parts: { disk, inward, outward }, heal }
}

/** One cell of the table: the fault lasts at this node, the rules are checked, and then it is healed. */
export async function checkCell(name: keyof typeof FAULTS, node: string, env = {}): Promise<void> {
  const fault: Fault = FAULTS[name]
  const { cluster: started, parts, heal } = await startWith(node, env)
  await using cluster = started
  await cluster.ready()
  // Over gRPC, so that the coordinator has not opened its connections for transfers yet.
  for (const index of cluster.participants.keys()) await store(cluster, index, 'old.gif')

  fault.inject(parts)
  const stops = fault.stops.includes(node)
  // A participant calls other nodes only when it is in doubt, so the dropped links that stop nothing are idle.
  if (!stops && fault.stops.length > 0)
    (node === COORDINATOR ? parts.inward : parts.outward)[0]?.probe()
  const picture = randomBytes(fault.bytes ?? 100_000)
  const lasted = sleep(LASTING_MS)
  const first = { headers: { 'idempotency-key': 'first' } }
  const like = await inTime(cluster.request('POST', '/like/old.gif', first))
  const upload = await inTime(cluster.upload('new.gif', picture), stops ? undefined : 90_000)
  await lasted
  parts.disk.assertTookEffect()
  cluster.mesh?.assertTookEffect()
  if (stops) await checkReported(cluster, node, fault)
  else {
    assert.deepEqual([like.status, upload.status], [200, 200], JSON.stringify([like, upload]))
    assert.equal((await cluster.get('/readyz')).status, 200)
    assert.equal((await inTime(cluster.like('old.gif'))).status, 200)
  }
  if (!(node === COORDINATOR && stops && !fault.isStall)) await checkReads(cluster)

  heal()
  await cluster.ready()
  // Whatever the first answer was, the like counts at most once.
  await eventually('no lock is left', async (see) => see(await cluster.inDoubt()) === 0)
  const again = await cluster.request('POST', '/like/old.gif', first)
  const likes = Number(again.status === 200) + Number(!stops)
  await eventually('no lock is left', async (see) => see(await cluster.inDoubt()) === 0)
  assert.equal((await cluster.get('/search/old.gif')).body['likes'], likes)
  assert.equal((await cluster.upload('new.gif', picture)).status, 200)
  await assertUntouched(cluster, ['new.gif', 'old.gif'])
}

/** Rule 1: health is true. */
async function checkReported(cluster: PictureCluster, node: string, { isStall }: Fault) {
  const isUnready = async (see: See) => see(await inTime(cluster.get('/readyz'))).status === 503
  await eventually('it says that it is not ready', isUnready, GRACE_MS)
  const blamed = node === COORDINATOR && !isStall ? 'grpc-node1' : node
  const isNamed = async (see: See) => {
    const { body } = see(await cluster.get('/readyz'))
    const states = body['participants'] as Record<string, string>
    const alarm = `(disk_stalled|too_slow)\\{node="${blamed}"\\} 1|connected\\{node="${blamed}"\\} 0`
    const metrics = String(see(await inTime(cluster.get('/metrics'))).body['text'])
    const isListed = blamed === COORDINATOR ? body['disk_stalled'] : states[blamed] !== 'connected'
    return isListed === true && new RegExp(alarm).test(metrics)
  }
  await eventually(`/readyz and the metrics name ${blamed}`, isNamed, GRACE_MS)
  if (node !== COORDINATOR) assert.equal((await cluster.get('/livez')).status, 200)
  if (isStall) assert.notEqual(await healthOf(cluster, node), SERVING)
  const findings = await doctor(cluster)
  assert.match(findings, new RegExp(isStall ? `${blamed} .*disk` : blamed))
}

/** Rule 2: what can be served is served. */
async function checkReads(cluster: PictureCluster): Promise<void> {
  for (const path of ['/download/old.gif', '/picture/old.gif', '/search/old.gif', '/list']) {
    assert.equal((await inTime(cluster.get(path), GRACE_MS)).status, 200, path)
  }
}

async function inTime<T>(answer: Promise<T>, ms = LASTING_MS + GRACE_MS): Promise<T> {
  const late = sleep(ms, null, { ref: false }).then(() => assert.fail(`no answer in ${ms} ms`))
  return Promise.race([answer, late])
}

async function store(cluster: PictureCluster, index: number, filename: string): Promise<void> {
  const client = originalClient(cluster, index)
  await client.call('Upload', { filename, data: Buffer.from('GIF89a, and more bytes') })
  client.close()
}

function addressOf(cluster: PictureCluster, node: string): string {
  const at = cluster.participants.findIndex(({ name }) => name === node)
  return `127.0.0.1:${cluster.participantPorts[at] ?? cluster.coordinatorGrpcPort}`
}

async function healthOf(cluster: PictureCluster, node: string): Promise<number> {
  const client = new PlainClient(
    addressOf(cluster, node),
    loadSync(protoPath),
    'grpc.health.v1.Health',
  )
  const { status } = await client.call('Check', { service: '' }).finally(() => client.close())
  return Number(status)
}

/** The faults that `doctor` finds. It reaches every node directly, as on the machine of the nodes. */
async function doctor(cluster: PictureCluster): Promise<string> {
  const nodes = [cluster.coordinator, ...cluster.participants].map(({ name, environment }) => ({
    name,
    grpc: addressOf(cluster, name),
    http: name === COORDINATOR ? cluster.url : null,
    env: environment,
    exitCode: null,
  }))
  const inventory = { nodes, progress: () => undefined }
  const findings = await maintenance.diagnose(inventory, { verify: false })
  const text = findings.filter(({ severity }) => severity === 'fault').map(({ text }) => text)
  return text.join('\n')
}

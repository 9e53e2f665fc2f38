import { randomUUID } from 'node:crypto'
import { newTrack } from '../music-raft/queue/test/tracks.ts'
import { DEADLINE_MS } from './load/client.ts'
import { EtcdClient } from './load/etcd.ts'
import { shippedClient } from './shipped-client.ts'
import { NODE_INDEXES, type RaftSystem } from './systems/system.ts'

const PROBE_EVERY_MS = 10
const MAX_PROBES = 200

/** A client that writes while the leader dies. */
interface Writer {
  /** Opens its connections and writes to the living leader. So every follower's election timer has just been reset. */
  prepare(): Promise<void>
  /** Resolves when a write is acknowledged. */
  write(dead: number): Promise<void>
  close(): void
}

/** Milliseconds from `kill -9` of the leader until a write is acknowledged. */
export async function failover(system: RaftSystem): Promise<number> {
  const leader = await system.leader()
  const writer = system.client === 'etcd' ? etcdWriter(system) : queueWriter(system)
  try {
    await writer.prepare()
    const began = performance.now()
    await system.kill(leader)
    await writer.write(leader)
    const took = performance.now() - began
    system.launch(leader)
    await system.leader() // its start must not disturb the next measurement
    return took
  } finally {
    writer.close()
  }
}

/** One call of the shipped client. It begins at the dead leader, and has to find the next one by itself. */
function queueWriter(system: RaftSystem): Writer {
  const client = shippedClient(system)
  const write = async () => {
    const id = randomUUID()
    const track = newTrack({ id, title: 'A title', artist: 'An artist', duration: 180 })
    const { answer } = await client.addTrack(track, { clientId: id, requestId: 1 })
    if (answer.code !== 'APPLIED') throw new Error(`${system.name}: ${answer.message}`)
  }
  const prepare = async () => {
    await Promise.all(client.cluster.nodes.map(({ queue }) => queue.ready(DEADLINE_MS)))
    await write()
  }
  return { prepare, write, close: () => client.close() }
}

/**
 * An etcd node that forwards a write to a dead leader lets the caller wait for seconds. So etcd gets a new write every
 * 10 ms, and the first one that is acknowledged counts. No client of etcd can be faster.
 */
function etcdWriter(system: RaftSystem): Writer {
  const client = new EtcdClient(system.addresses)
  const put = (node: number) => client.call('write', node, 0, randomUUID())
  const prepare = async () => {
    for (const node of NODE_INDEXES) await put(node)
  }
  const write = (dead: number) => {
    const survivors = NODE_INDEXES.filter((node) => node !== dead)
    let sent = 0
    return firstSuccess(() => put(survivors[sent++ % survivors.length] ?? 0))
  }
  return { prepare, write, close: () => client.close() }
}

/** Begins an attempt at regular intervals, without waiting for earlier ones, until one succeeds. */
async function firstSuccess(attempt: () => Promise<void>): Promise<void> {
  const until = performance.now() + DEADLINE_MS
  let timer: NodeJS.Timeout | undefined
  let inFlight = 0
  await new Promise<void>((resolve, reject) => {
    const probe = () => {
      if (performance.now() > until) reject(new Error('no write was acknowledged after the kill'))
      if (inFlight >= MAX_PROBES) return
      inFlight += 1
      attempt().then(resolve, () => {
        inFlight -= 1 // there is no leader yet
      })
    }
    timer = setInterval(probe, PROBE_EVERY_MS)
    probe()
  }).finally(() => clearInterval(timer))
}

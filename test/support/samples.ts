// npm run samples: records the two recordings in samples/ anew. Do this before a release if a core does something else than
// before, because the lab replays a recording only up to the first difference.
import { openAsBlob } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { RaftCluster } from '../../music-raft/test/cluster.ts'
import { PictureCluster } from '../../picture-2pc/test/cluster.ts'

const ROOT = join(import.meta.dirname, '../../..')
const env = { RECORD: 'sample' }
const SHIPPED_TIMERS = {
  HEARTBEAT_INTERVAL_MS: '1000',
  ELECTION_TIMEOUT_MIN_MS: '1500',
  ELECTION_TIMEOUT_MAX_MS: '3000',
}

async function save(url: string, name: string): Promise<void> {
  const response = await fetch(`${url}/recording`)
  if (!response.ok) throw new Error(`${url} answers ${response.status}`)
  const file = join('samples', `${name}.recording`)
  await writeFile(join(ROOT, file), new Uint8Array(await response.arrayBuffer()))
  console.log(file)
}

/** The leader is killed, the others elect a new one, and the old one comes back. */
async function leaderKilled(): Promise<void> {
  await using cluster = await RaftCluster.start({
    env: { ...env, ...SHIPPED_TIMERS },
    measured: ROOT,
  })
  let number = 0
  const add = async (title: string) => {
    number += 1
    const track = { id: String(number), title, artist: 'Me', duration: 100 }
    await (await cluster.leader()).call('queue', 'AddTrack', track)
    await sleep(1000)
  }
  for (const title of ['Heartbeat', 'Quorum']) await add(title)
  const { child } = await cluster.leader()
  await child.end('SIGKILL')
  for (const title of ['New term', 'Majority']) await add(title)
  child.start()
  await sleep(2000)
  await add('Retry')
  await save((await cluster.leader()).url, 'leader-killed')
}

/** The coordinator is killed while two nodes have voted yes, and the third one has not answered. */
async function inDoubt(): Promise<void> {
  await using cluster = await PictureCluster.start({ env, measured: ROOT })
  const form = new FormData()
  form.set('file', await openAsBlob(join(ROOT, 'samples/boat.png')), 'boat.png')
  await cluster.request('POST', '/upload', { body: form })
  await sleep(1000)
  const [, , third] = cluster.participants
  third?.signal('SIGSTOP')
  const answer = cluster.request('DELETE', '/delete-2pc/boat.png').catch(() => null)
  await sleep(700)
  await cluster.coordinator.end('SIGKILL')
  await answer
  await sleep(1000)
  third?.signal('SIGCONT')
  await sleep(3000)
  cluster.coordinator.start()
  await cluster.ready()
  await sleep(3000)
  await save(cluster.url, 'in-doubt')
}

await leaderKilled()
await inDoubt()

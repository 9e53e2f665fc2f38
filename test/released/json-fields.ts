// Brings both clusters into states in which their JSON answers have all their parts, and names the fields. answers.yaml
// compares values too, but only those of a quiet cluster of one music node.
import { RaftCluster } from '../../music-raft/test/cluster.ts'
import { NO_VOTE_TIMEOUT, PictureCluster } from '../../picture-2pc/test/cluster.ts'
import { eventually } from '../support/child.ts'

type Build = { readonly measured?: string }

/** Lines like `music GET /status peers[].cutOff`. `checkout`: a release that is built. Without it, this build answers. */
export async function jsonFields(checkout?: string): Promise<string[]> {
  const build = checkout === undefined ? {} : { measured: checkout }
  return (await Promise.all([ofMusic(build), ofPictures(build)])).flat()
}

function pathsOf(value: unknown, path: string): string[] {
  if (Array.isArray(value)) return value.flatMap((each) => pathsOf(each, `${path}[]`))
  if (typeof value !== 'object' || value === null) return []
  return Object.entries(value).flatMap(([name, each]) => {
    const field = `${path}${path.endsWith(' ') ? '' : '.'}${/^\d+$/.test(name) ? 'N' : name}`
    return [field, ...pathsOf(each, field)]
  })
}

async function ofMusic(build: Build): Promise<string[]> {
  const env = { SNAPSHOT_ENTRIES: '5', FAULTS: 'true', ELECTION_TIMEOUT_MAX_MS: '3000' }
  await using cluster = await RaftCluster.start({ ...build, size: 2, env, pages: true })
  const fields: string[] = []
  const ask = async (line: string, send?: object, label = line): Promise<void> => {
    const [method = '', path = ''] = line.split(' ')
    const headers = { 'content-type': 'application/json' }
    const init = { method, ...(send && { headers, body: JSON.stringify(send) }) }
    const answer = await fetch((await cluster.leader()).url + path, init)
    fields.push(...pathsOf(await answer.json(), `music ${label} `))
  }
  const track = (id: string) => ({ id, title: 'T', artist: 'A', duration: 1 })
  for (const id of 'abcdefgh') await ask('POST /api/queue/AddTrack', track(id))
  await ask('POST /api/queue/AddTrack', {}, 'a refused call')
  await ask('POST /api/queue/AddTracks', { tracks: [track('a'), track('i')] })
  await ask('POST /api/queue/VoteTrack', { id: 'b', up: true })
  for (const rpc of ['GetMetadata', 'PlayTrack']) await ask(`POST /api/queue/${rpc}`, { id: 'b' })
  await ask('POST /api/queue/RemoveTrack', { id: 'c' })
  for (const rpc of ['PlayNext', 'GetQueue', 'GetHistory']) await ask(`POST /api/queue/${rpc}`, {})
  await eventually('every node has a snapshot', async (see) => {
    const all = see(await Promise.all(cluster.nodes.map((node) => node.http('/status'))))
    return all.every(({ body }) => body['snapshot'] !== null)
  })
  for (const path of ['/status', '/about', '/readyz', '/livez', '/none']) await ask(`GET ${path}`)
  for (const rpc of ['Status', 'VerifyDisk']) await ask(`POST /api/admin/${rpc}`, {})
  await ask('POST /nodes/1/heal')
  return fields
}

async function ofPictures(build: Build): Promise<string[]> {
  await using cluster = await PictureCluster.start({
    ...build,
    participants: 2,
    env: NO_VOTE_TIMEOUT,
  })
  const fields: string[] = []
  const note = (label: string, { body }: { readonly body: object }): void =>
    void fields.push(...pathsOf(body, `pictures ${label} `))
  const get = async (path: string, label = path) => note(`GET ${label}`, await cluster.get(path))
  note('POST /upload', await cluster.upload('a', 'bytes'))
  note('POST /upload?node=', await cluster.upload('b', 'bytes', 'grpc-node1'))
  note(
    'POST /like',
    await cluster.request('POST', '/like/a', { headers: { 'idempotency-key': 'k' } }),
  )
  const aborted = await cluster.deleteEverywhere('b')
  note('DELETE /delete-2pc', aborted)
  await get(`/transactions/${aborted.body['transaction_id']}`, '/transactions/ID')
  for (const path of [
    '/list',
    '/search/a',
    '/search/none',
    '/about',
    '/health',
    '/livez',
    '/readyz',
  ]) {
    await get(path)
  }
  await get('/participants?only=coordinator&requests=true')
  note('DELETE /delete', await cluster.request('DELETE', '/delete/b'))

  // One participant is in doubt, and the other does not answer.
  cluster.participant('grpc-node2').signal('SIGSTOP')
  cluster.deleteEverywhere('a').catch(() => undefined)
  await eventually('grpc-node1 has voted', async (see) => {
    const { body } = see(await cluster.get('/transactions?limit=1'))
    return (
      /"delete".*VoteCommit|VoteCommit.*"delete"/.test(JSON.stringify(body)) &&
      JSON.stringify(body).includes('"a"')
    )
  })
  await Promise.all(['/transactions', '/participants', '/drain'].map((path) => get(path)))
  return fields
}

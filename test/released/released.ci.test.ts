import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { after, describe, test } from 'node:test'
import { NO_VOTE_TIMEOUT, PictureCluster } from '../../picture-2pc/test/cluster.ts'
import { Child, eventually } from '../support/child.ts'
import { removeFolder, temporaryFolder } from '../support/leftovers.ts'
import { freePorts } from '../support/ports.ts'
import { NEWEST } from './releases.ts'

/**
 * What a released build stored opens whole in every later one. There is an archive of both clusters for each release and
 * each commit that changed a format. That commit wrote it, and it is never made anew. In each, the coordinator and all nodes were killed
 * while a delete of p3 was in doubt. That of e2acf5b has what was added to the format of d9225b2: the names of disks, and a
 * log entry of the kind REPEAT.
 */
const RELEASED = [
  '520a455',
  'd9225b2',
  'e2acf5b',
  '83386c0',
  '970b523b',
  '3699c176',
  'ec95a8b8',
  'c5c72d9b',
  '2521509a',
  '33c21bcb',
  'aee655f2',
  'c7354ed6',
  '7df6bb1f',
  'f47d9b64',
  '52524cc8',
  'c39aae8a',
  '0a00acbc',
  '23e26810',
  '821d9d20',
  'b2ec18bc',
  '444d87cb',
  'fc8cc086',
  'ac85c376',
  '7b953681',
  '17bababd',
  '4f2515ac',
  '3d8df1fd',
  '07139cc8',
  'f1255772',
]
/** Of this commit, the music needs a command that moves it. */
const MUSIC = RELEASED.filter((commit) => commit !== '520a455')

const ARCHIVES = join(import.meta.dirname, '../../../test/released')
const folder = temporaryFolder('released-')
after(() => removeFolder(folder))

function unpack(commit: string, into: string): void {
  execFileSync('tar', ['-xzf', join(ARCHIVES, `${commit}.tar.gz`), '-C', into])
}

describe('data of released builds', () => {
  test('the newest release has an archive', () => assert(RELEASED.includes(NEWEST)))

  for (const commit of RELEASED) {
    test(`this build reads the pictures, likes and idempotency keys stored by release ${commit}, and settles its in-doubt transactions`, async () => {
      await using cluster = await PictureCluster.create({ env: NO_VOTE_TIMEOUT })
      unpack(commit, cluster.folder)
      for (const child of cluster.all) child.start()
      await cluster.ready()
      await eventually('nothing is in doubt', async (see) => see(await cluster.inDoubt()) === 0)
      const { body } = await cluster.get('/list')
      const likes = Object.entries(body).map(([name, about]) => [
        name,
        (about as { likes: number; nodes: string[] }).likes,
        (about as { likes: number; nodes: string[] }).nodes.length,
      ])
      assert.deepEqual(likes, [
        ['p1 ü.png', 1, 3],
        ['p3 ü.png', 0, 3],
        ['p4 ü.png', 0, 3],
      ])
      const bytes = await cluster.get(`/download/${encodeURIComponent('p1 ü.png')}`)
      assert.equal(bytes.body['text'], 'bytes of picture 1\n')
      const form = new FormData()
      form.set('file', new Blob(['bytes of picture 2\n']), 'p2 ü.png')
      const again = { body: form, headers: { 'idempotency-key': 'k2' } }
      assert.equal((await cluster.request('POST', '/upload', again)).body['status'], 'COMMITTED')
      assert.deepEqual(await cluster.holders('p2 ü.png'), [], 'the first answer, and no new upload')
      assert.equal((await cluster.deleteEverywhere('p3 ü.png')).body['status'], 'COMMITTED')
    })
  }

  for (const commit of MUSIC) {
    test(`this build reads the queue, song votes, play history and client session stored by release ${commit}`, async () => {
      const data = join(folder, commit)
      execFileSync('mkdir', [data])
      unpack(commit, data)
      const [port, http, peers] = await freePorts(3)
      const child = new Child('raft-node1', 'music-raft/server/main.js', {
        HOST: '127.0.0.1',
        NODE_ID: '1',
        PEERS: `1=127.0.0.1:${peers}`,
        PORT: `${port}`,
        HTTP_PORT: `${http}`,
        DATA_DIR: join(data, 'raft-node1'),
      })
      const url = `http://127.0.0.1:${http}`
      const call = async (name: string, body = {}, headers = {}) => {
        const init = { method: 'POST', body: JSON.stringify(body) }
        const type = { 'content-type': 'application/json' }
        const answer = await fetch(`${url}/api/queue/${name}`, {
          ...init,
          headers: { ...type, ...headers },
        })
        return (await answer.json()) as { queue: Track[]; position: string; total: string }
      }
      child.start()
      try {
        await eventually('the node leads', async (see) =>
          fetch(`${url}/readyz`).then(
            ({ ok }) => ok,
            (error) => !see(error),
          ),
        )
        const plain = Array.from({ length: 24 }, (_, index) => `s${index + 1}`)
        const gone = ['s3', 's4', 's9'] // played, voted down, removed
        const { queue } = await call('GetQueue')
        assert.deepEqual(
          queue.map(({ id, votes }) => `${id} ${votes}`),
          [...plain.filter((id) => !gone.includes(id)), 'last']
            .map((id) => `${id} 0`)
            .concat('s4 -1'),
        )
        assert.deepEqual(queue[0], {
          id: 's1',
          title: 'Lied 1 – ü',
          artist: 'A1',
          votes: 0,
          duration: 1,
        })
        const history = await call('GetHistory')
        assert.deepEqual(
          history.queue.map(({ id, votes }) => `${id} ${votes}`),
          ['s3 1'],
        )
        const repeated = await call(
          'AddTrack',
          { id: 'last', title: 'L', artist: 'A', duration: 1 },
          { 'x-client-id': '11111111-1111-4111-8111-111111111111', 'x-request-id': '7' },
        )
        assert.deepEqual([repeated.position, repeated.total], ['22', '23'], 'the first answer')
      } finally {
        await child.end()
      }
    })
  }
})

interface Track {
  readonly id: string
  readonly votes: number
}

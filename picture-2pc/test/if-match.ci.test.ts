import assert from 'node:assert/strict'
import { after, before, test } from 'node:test'
import { NO_VOTE_TIMEOUT, PictureCluster } from './cluster.ts'

let cluster: PictureCluster
before(async () => {
  cluster = await PictureCluster.start({ env: NO_VOTE_TIMEOUT })
})
after(() => cluster.stop())

type Headers = Record<string, string>

const NODES = ['grpc-node1', 'grpc-node2', 'grpc-node3']
const GIF = 'GIF89a\x01\0\x01\0\0\0\0;'
const WRONG = `"${Buffer.alloc(32).toString('base64url')}"`

function upload(name: string, text: string, headers: Headers = {}, query = '') {
  const body = new FormData()
  body.set('file', new Blob([GIF, text]), name)
  return cluster.request('POST', `/upload${query}`, { body, headers })
}

/** Stores a picture on all nodes, and returns its ETag. */
async function stored(name: string, text: string): Promise<string> {
  assert.equal((await upload(name, text)).status, 200)
  const answer = await fetch(`${cluster.url}/picture/${name}`)
  await answer.arrayBuffer()
  return answer.headers.get('etag') ?? assert.fail('no ETag')
}

/** What each node has under a name; null for nothing. */
function copies(name: string): Promise<(string | null)[]> {
  return Promise.all(
    NODES.map(async (node) => {
      const answer = await fetch(`${cluster.url}/download/${name}?node=${node}`)
      const text = await answer.text()
      return answer.ok ? text.slice(GIF.length) : null
    }),
  )
}

const send = (method: string, path: string) => (headers: Headers) =>
  cluster.request(method, path, { headers })
const replace = (query: string) => (headers: Headers) => upload('a.gif', 'new', headers, query)

const ROUTES = [
  ['upload', replace(''), ['new', 'new', 'new']],
  ['upload to one node', replace('?node=grpc-node2'), ['old', 'new', 'old']],
  ['upload to two nodes', replace('?node=grpc-node1&node=grpc-node3'), ['new', 'old', 'new']],
  ['delete-2pc', send('DELETE', '/delete-2pc/a.gif'), [null, null, null]],
  ['delete', send('DELETE', '/delete/a.gif'), [null, null, null]],
  ['delete from one node', send('DELETE', '/delete/a.gif?node=grpc-node2'), ['old', null, 'old']],
  ['like', send('POST', '/like/a.gif'), ['old', 'old', 'old']],
] as const

for (const [route, change, changed] of ROUTES) {
  test(`${route}: a request with If-Match gets 412 and changes nothing, unless the header lists the picture’s current ETag or is *`, async () => {
    const tag = await stored('a.gif', 'old')
    for (const value of [WRONG, `W/${tag}`, tag.slice(1, -1), '"other"', '']) {
      const { status, body } = await change({ 'if-match': value })
      assert.equal(status, 412, value)
      assert.match(JSON.stringify(body), /PRECONDITION_FAILED/)
    }
    assert.deepEqual(await copies('a.gif'), ['old', 'old', 'old'])
    assert.equal((await cluster.request('GET', '/search/a.gif')).body['likes'], 0)
    for (const value of [tag, `${WRONG}, W/"x", ${tag}`, '*']) {
      assert.equal((await change({ 'if-match': value })).status, 200, value)
      assert.deepEqual(await copies('a.gif'), changed)
      await stored('a.gif', 'old')
    }
  })
}

test('for a missing picture, an upload with If-Match gets 412, and a delete the same response as without it', async () => {
  const any = { 'if-match': '*' }
  for (const query of ['', '?node=grpc-node1']) {
    assert.equal((await upload('none.gif', 'new', any, query)).status, 412)
    const remove = send('DELETE', `/delete/none.gif${query}`)
    assert.equal((await remove(any)).status, (await remove({})).status)
  }
  assert.deepEqual(await copies('none.gif'), [null, null, null])
})

test('an upload with both If-Match and If-None-Match: * always fails its precondition', async () => {
  const both = { 'if-match': await stored('both.gif', 'old'), 'if-none-match': '*' }
  for (const query of ['', '?node=grpc-node1']) {
    assert.equal((await upload('both.gif', 'new', both, query)).status, 412)
    assert.equal((await upload('neither.gif', 'new', both, query)).status, 412)
  }
})

test('If-Match: a delete gets 412 and changes no node if the picture’s content differs on just one node', async () => {
  const headers = { 'if-match': await stored('liked.gif', 'old') }
  assert.equal((await send('POST', '/like/liked.gif')({})).status, 200)
  assert.equal((await upload('liked.gif', 'own', headers, '?node=grpc-node3')).status, 200)
  assert.equal((await send('DELETE', '/delete/liked.gif')(headers)).status, 412)
  assert.deepEqual(await copies('liked.gif'), ['old', 'old', 'own'])
})

test('If-Match: of many clients that concurrently overwrite a picture, all giving the same ETag, at most one succeeds', async () => {
  const headers = { 'if-match': await stored('race.gif', 'old') }
  const texts = Array.from({ length: 8 }, (_, index) => `text ${index}`)
  const answers = await Promise.all(texts.map((text) => upload('race.gif', text, headers)))
  answers.push(await upload('race.gif', 'late', headers))
  const won = [...texts, 'late'].filter((_, index) => answers[index]?.status === 200)
  assert.equal(won.length, 1)
  assert.deepEqual(await copies('race.gif'), [...won, ...won, ...won])
})

test('If-Match: an idempotent retry gets the first response although the ETag has changed, also after a restart', async () => {
  const headers = { 'if-match': await stored('again.gif', 'old'), 'idempotency-key': 'once' }
  const first = await upload('again.gif', 'new', headers)
  assert.equal(first.status, 200)
  await cluster.coordinator.end('SIGKILL')
  cluster.coordinator.start()
  await cluster.ready()
  assert.deepEqual((await upload('again.gif', 'new', headers)).body, first.body)
  const other = await upload('again.gif', 'new', { ...headers, 'if-match': WRONG })
  assert.equal(other.body['code'], 'KEY_REUSED')
  const remove = send('DELETE', '/delete/again.gif')
  assert.equal((await remove({ 'if-match': WRONG, 'idempotency-key': 'gone' })).status, 412)
  assert.equal((await remove({ 'if-match': '*', 'idempotency-key': 'gone' })).status, 422)
})

test('lists and searches give the tag of each copy, and "absent" lets an upload pass only where there is no picture', async () => {
  const [mine, other] = [await stored('tags.gif', 'mine'), await stored('other.gif', 'other')]
  const tags = async () => {
    const listed = (await cluster.get('/list?etags=true')).body['tags.gif'] as Headers
    const { etag, other_etags } = (await cluster.get('/search/tags.gif')).body
    assert.deepEqual([listed['etag'], listed['other_etags']], [etag, other_etags])
    return [etag, other_etags]
  }
  assert.deepEqual(await tags(), [mine, undefined])
  assert.doesNotMatch(JSON.stringify((await cluster.get('/list')).body), /etag/)
  await cluster.request('DELETE', '/delete/tags.gif?node=grpc-node2')
  await upload('tags.gif', 'other', {}, '?node=grpc-node3')
  assert.deepEqual(await tags(), [mine, { 'grpc-node3': other }])
  for (const refused of [
    `${mine}, "absent"`,
    `${mine}, ${other}`,
    `${mine}, ${other}, W/"absent"`,
  ]) {
    assert.equal((await upload('tags.gif', 'new', { 'if-match': refused })).status, 412, refused)
  }
  assert.deepEqual(await copies('tags.gif'), ['mine', null, 'other'])
  await upload('tags.gif', 'new', { 'if-match': `${mine}, ${other}, "absent"` })
  assert.deepEqual(await copies('tags.gif'), ['new', 'new', 'new'])
})

import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { connect } from 'node:http2'
import { test } from 'node:test'
import { eventually } from '../../test/support/child.ts'
import { PictureCluster } from './cluster.ts'
import { RawHttp } from './raw-http.ts'

const CLIENTS = 60
const MIB = 1024 * 1024

/** Memory of the coordinator and of the participant that downloads come from. */
async function residentBytes(cluster: PictureCluster): Promise<readonly [number, number]> {
  const metrics = await fetch(`${cluster.url}/metrics`)
  const [, coordinator] =
    /^process_resident_memory_bytes (\S+)$/m.exec(await metrics.text()) ?? assert.fail('no figure')
  const { body } = await cluster.get('/participants')
  const [first] = body['participants'] as { resident_bytes: number }[]
  return [Number(coordinator), first?.resident_bytes ?? 0]
}

test('clients that do not read their downloads tie up little server memory', async () => {
  await using cluster = await PictureCluster.start({ env: { LOG_LEVEL: 'warn' } })
  const picture = Buffer.alloc(16 * MIB, 'p')
  assert.equal((await cluster.upload('large.png', picture)).status, 200)
  const download = async () => {
    const answer = await fetch(`${cluster.url}/download/large.png`)
    return Buffer.from(await answer.arrayBuffer())
  }
  for (let round = 0; round < 3; round += 1) assert.deepEqual(await download(), picture)
  const total = async () => (await residentBytes(cluster)).reduce((sum, each) => sum + each)
  const before = await total()
  const clients = await Promise.all(
    Array.from({ length: CLIENTS }, async () => {
      const client = await RawHttp.open(cluster.url)
      client.socket.pause()
      client.write('GET /download/large.png HTTP/1.1\r\nhost: localhost\r\n\r\n')
      return client
    }),
  )
  // Waits until no more is read for them.
  let most = 0
  for (let same = 0; same < 4; same += 1) {
    await new Promise((resolve) => setTimeout(resolve, 500))
    const now = await total()
    if (now > most + MIB) same = 0
    most = Math.max(most, now)
  }
  const each = (most - before) / CLIENTS / MIB
  assert.ok(each < 4, `${each.toFixed(1)} MiB for each client that waits for 16`)
  assert.deepEqual(await download(), picture, 'others are served')
  for (const client of clients) client.close()
})

test('with a thousand clients that do not read their downloads, each node stays below 400 MB and serves others', async () => {
  await using cluster = await PictureCluster.start({ env: { LOG_LEVEL: 'warn' } })
  const picture = randomBytes(4 * MIB)
  assert.equal((await cluster.upload('large.png', picture)).status, 200)
  const clients: RawHttp[] = []
  for (const path of ['/download/large.png', '/backup']) {
    for (let count = 0; count < 500; count += 1) {
      const client = await RawHttp.open(cluster.url)
      client.socket.pause()
      client.write(`GET ${path} HTTP/1.1\r\nhost: localhost\r\n\r\n`)
      clients.push(client)
    }
  }
  for (const path of ['/download/large.png', '/backup', '/list']) {
    await eventually(`${path} is answered`, async (see) => {
      const answer = see(await fetch(cluster.url + path))
      await answer.arrayBuffer()
      return answer.status === 200
    })
  }
  const held = await residentBytes(cluster)
  assert.ok(Math.max(...held) < 400 * MIB, `${held}`)
  for (const client of clients) client.close()
})

test('other requests are served while many downloads are in progress', async () => {
  await using cluster = await PictureCluster.start({ env: { LOG_LEVEL: 'warn' } })
  const picture = Buffer.alloc(8 * MIB, 'p')
  assert.equal((await cluster.upload('large.png', picture)).status, 200)
  const transfers = {
    downloads: async () => (await fetch(`${cluster.url}/download/large.png`)).arrayBuffer(),
    uploads: (index: number) => cluster.upload(`${index}.png`, picture),
  }
  for (const [kind, transfer] of Object.entries(transfers)) {
    let done = 0
    const all = Array.from({ length: 24 }, async (_, index) => {
      await transfer(index)
      done += 1
    })
    await new Promise((resolve) => setTimeout(resolve, 100))
    const { body } = await cluster.get('/search/large.png')
    assert.equal(body['unreachable'], undefined, `a participant did not answer during the ${kind}`)
    assert.ok(done < all.length / 2, `the answer waited for ${done} ${kind}`)
    await Promise.all(all)
  }
})

test('a participant limits how many downloads it starts for a gRPC client that does not read them', async (t) => {
  await using cluster = await PictureCluster.start({ participants: 1, env: { LOG_LEVEL: 'warn' } })
  assert.equal((await cluster.upload('a', Buffer.alloc(MIB))).status, 200)
  for (const [method, most] of Object.entries({ Download: 32, DownloadStream: 128 })) {
    const session = connect(`http://127.0.0.1:${cluster.participantPorts[0]}`)
    session.on('error', () => undefined)
    t.after(() => session.destroy())
    const headers = { ':method': 'POST', 'content-type': 'application/grpc' }
    let begun = 0
    const calls = Array.from(
      { length: most + 10 },
      () =>
        session
          .request({ ...headers, ':path': `/PictureService/${method}` })
          .on('error', () => undefined)
          .on('response', () => {
            begun += 1
          })
          .end(Buffer.from('\0\0\0\0\x03\n\x01a')), // the name of the picture, framed
    )
    await eventually('the first have begun', (see) => see(begun) >= most)
    assert.equal((await cluster.get('/download/a')).status, 200)
    assert.equal(begun, most, method)
    for (const call of calls) call.resume()
    await eventually('the others follow when those are read', (see) => see(begun) === calls.length)
  }
})

test('unread streaming downloads do not block other gRPC clients', async (t) => {
  await using cluster = await PictureCluster.start({ participants: 1, env: { LOG_LEVEL: 'warn' } })
  assert.equal((await cluster.upload('a', Buffer.alloc(2 * MIB))).status, 200)
  const headers = {
    ':method': 'POST',
    ':path': '/PictureService/DownloadStream',
    'content-type': 'application/grpc',
  }
  let begun = 0
  let reset = 0
  const downloads = (count: number) => {
    const session = connect(`http://127.0.0.1:${cluster.participantPorts[0]}`)
    session.on('error', () => undefined)
    t.after(() => session.destroy())
    return Array.from({ length: count }, () =>
      session
        .request(headers)
        .on('error', () => undefined)
        .on('response', () => {
          begun += 1
        })
        .on('close', () => {
          reset += 1
        })
        .end(Buffer.from('\0\0\0\0\x03\n\x01a')),
    )
  }
  downloads(128)
  downloads(128)
  await eventually('they hold all permits', (see) => see(begun) === 256, 60_000)
  let bytes = 0
  for await (const data of downloads(1)[0] ?? []) bytes += data.length
  assert.ok(bytes > 2 * MIB, `${bytes} bytes`)
  await eventually('one was evicted, and one has ended', (see) => see(reset) === 2)
})

import assert from 'node:assert/strict'
import { once } from 'node:events'
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { createServer, type RequestListener, type ServerResponse } from 'node:http'
import { type AddressInfo, connect, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type TestContext, test } from 'node:test'
import { pino } from 'pino'
import { pages } from './pages.ts'
import { gracefulCloser, startHttpServer } from './server.ts'

/** A server whose clients keep their connections open. */
async function serving(t: TestContext, handler: RequestListener) {
  const server = createServer({ keepAliveTimeout: 60_000 }, handler)
  const close = gracefulCloser(server)
  server.listen(0, '127.0.0.1')
  await once(server, 'listening')
  t.after(() => server.closeAllConnections())
  const { port } = server.address() as AddressInfo
  const open = () => {
    const socket = connect(port, '127.0.0.1')
    let heard = ''
    socket.on('data', (chunk) => {
      heard += String(chunk)
    })
    return { socket, heard: () => heard }
  }
  const ask = async () => {
    const asked = once(server, 'request')
    const connection = open()
    connection.socket.write('GET / HTTP/1.1\r\nhost: localhost\r\n\r\n')
    await asked
    return connection
  }
  return { server, close, open, ask }
}

test('HTTP server: shutdown lets responses in progress finish, then closes their keep-alive connections at once', async (t) => {
  const waiting: ServerResponse[] = []
  const { close, ask } = await serving(t, (_request, response) => {
    waiting.push(response)
    if (waiting.length === 2) response.write('half')
  })
  const [late, half] = [await ask(), await ask()]
  // Longer than the test may take: nothing is cut.
  const closed = close(600_000)
  const ends = [late, half].map(({ socket }) => once(socket, 'close'))
  for (const response of waiting) response.end('whole')
  await Promise.all([closed, ...ends])
  assert.match(late.heard(), /connection: close/i)
  assert.match(half.heard(), /whole/)
})

test('HTTP server: a request half received at shutdown is answered, as the last one on its connection', async (t) => {
  const { server, close, open } = await serving(t, (_request, response) => {
    response.end('done')
  })
  const connected = once(server, 'connection')
  const { socket, heard } = open()
  const [theirs] = (await connected) as [Socket]
  socket.write('GET / HTTP/1.1\r\n')
  while (theirs.bytesRead === 0) await new Promise((resolve) => setImmediate(resolve))
  const closed = close(600_000)
  socket.write('host: localhost\r\n\r\n')
  await Promise.all([closed, once(socket, 'close')])
  assert.match(heard(), /connection: close.*done/is)
})

test('HTTP server: a request that arrives on an open connection just after shutdown begins is still answered', async (t) => {
  const { close, ask } = await serving(t, (_request, response) => {
    response.end('done')
  })
  const { socket, heard } = await ask()
  while (!heard().includes('done')) await once(socket, 'data')
  const closed = close(600_000)
  await new Promise((resolve) => setImmediate(resolve))
  socket.write('GET / HTTP/1.1\r\nhost: localhost\r\n\r\n')
  await Promise.all([closed, once(socket, 'close')])
  assert.match(heard(), /done.*connection: close.*done/is)
})

test('HTTP server: shutdown closes a connection that does not end in time', async (t) => {
  const { close, ask } = await serving(t, () => undefined)
  const { socket } = await ask()
  await Promise.all([once(socket, 'close'), close(10)])
})

test('HTTP server: a conditional request for an unchanged static file gets 304, despite the no-cache header that fetch() adds', async (t) => {
  const web = await mkdtemp(join(tmpdir(), 'server-'))
  t.after(() => rm(web, { recursive: true }))
  await mkdir(join(web, 'raft'))
  await writeFile(join(web, 'raft/index.html'), 'page')
  const page = pages('raft', [], web)
  const log = pino({ level: 'silent' })
  const { port, close } = await startHttpServer(
    { host: '127.0.0.1', port: 0, log, maxConnections: 8, requestTimeout: 60_000 },
    (request, response) => page(request, response, () => response.writeHead(404).end()),
  )
  t.after(() => close(0))
  const get = (headers = {}) => fetch(`http://127.0.0.1:${port}/`, { headers })
  const { headers } = await get()
  assert.equal((await get({ 'if-none-match': headers.get('etag') })).status, 304)
  assert.equal((await get({ 'if-modified-since': headers.get('last-modified') })).status, 304)
  assert.equal((await get({ 'if-none-match': '"other"' })).status, 200)
})

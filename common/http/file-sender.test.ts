import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { createServer } from 'node:http'
import { connect } from 'node:net'
import { test } from 'node:test'
import { eventually } from '../../test/support/child.ts'
import { freePort } from '../../test/support/ports.ts'
import type { CodedError } from '../errors.ts'
import { fileSender } from './file-sender.ts'

test('fileSender limits concurrent downloads, and rejects cross-site requests', async (t) => {
  let made = 0
  let closed = 0
  const piece = randomBytes(64 * 1024)
  const send = fileSender('music.gz', async () => {
    made += 1
    return Array.from({ length: 400 }, () => piece)
  })
  const server = createServer((request, response) => {
    response.once('close', () => {
      if (!response.writableFinished) closed += 1
    })
    send(request, response).catch((error: CodedError) => {
      response.writeHead(error.httpStatus).end(error.code)
    })
  })
  const port = await freePort()
  server.listen(port, '127.0.0.1')
  await once(server, 'listening')
  t.after(() => {
    server.closeAllConnections()
    server.close()
  })
  const url = `http://127.0.0.1:${port}/backup`
  const foreign = await fetch(url, { headers: { origin: 'http://example.org' } })
  assert.deepEqual([foreign.status, await foreign.text()], [403, 'FOREIGN_PAGE'])
  assert.equal(made, 0)
  for (let client = 0; client < 4; client += 1) {
    const socket = connect(port, '127.0.0.1').pause()
    socket.on('error', () => undefined)
    socket.write('GET /backup HTTP/1.1\r\nHost: localhost\r\n\r\n')
    t.after(() => socket.destroy())
  }
  await eventually('all permits are taken', (see) => see(made) === 4)
  const read = await fetch(url)
  assert.equal(read.status, 200)
  assert((await read.arrayBuffer()).byteLength > 400 * 64 * 1024)
  assert(closed > 0, 'a fifth file began while four were under way')
})

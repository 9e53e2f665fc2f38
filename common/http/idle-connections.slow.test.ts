import assert from 'node:assert/strict'
import { once } from 'node:events'
import { connect } from 'node:net'
import { describe, type TestContext, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { pino } from 'pino'
import { startHttpServer } from './server.ts'

const PROXY_IDLE_MS = 60_000

async function serve(t: TestContext, maxConnections: number) {
  const log = pino({ level: 'silent' })
  const { port, close } = await startHttpServer(
    { host: '127.0.0.1', port: 0, log, maxConnections, requestTimeout: 60_000 },
    (_request, response) => response.end('done'),
  )
  t.after(() => close(0))
  return async () => {
    const socket = connect(port, '127.0.0.1').setEncoding('latin1')
    await once(socket, 'connect')
    const ask = async () => {
      socket.write('GET / HTTP/1.1\r\nhost: localhost\r\n\r\n')
      return String(await once(socket, 'data'))
    }
    return { socket, ask }
  }
}

describe('idle connections', { concurrency: true }, () => {
  test('HTTP server: after a request, an idle connection stays open for longer than a proxy’s one-minute keep-alive', async (t) => {
    const { socket, ask } = await (await serve(t, 8))()
    await ask()
    await sleep(PROXY_IDLE_MS + 1000)
    assert.equal(socket.readyState, 'open')
    assert.match(await ask(), /200 OK/)
  })

  test('HTTP server: a connection that never sends a request gets 408 within a minute, but not before the advertised keep-alive timeout', async (t) => {
    const open = await serve(t, 8)
    const announced = /keep-alive: timeout=(\d+)/i.exec(await (await open()).ask())?.[1]
    const began = performance.now()
    const { socket } = await open()
    assert.match(String(await once(socket, 'data')), /408/)
    const lived = performance.now() - began
    assert.ok(
      lived >= 1000 * Number(announced) && lived < PROXY_IDLE_MS,
      `${announced} s, ${lived} ms`,
    )
  })

  test('HTTP server: once half the allowed connections are in use, further ones are closed sooner when idle, to leave room for new clients', async (t) => {
    const open = await serve(t, 4)
    const connections = []
    for (let count = 0; count < 4; count += 1) {
      connections.push(await open())
      await connections.at(-1)?.ask()
    }
    const signal = AbortSignal.timeout(PROXY_IDLE_MS / 2)
    await Promise.all(connections.slice(2).map(({ socket }) => once(socket, 'close', { signal })))
    assert.match(await (await open()).ask(), /200 OK/)
  })
})

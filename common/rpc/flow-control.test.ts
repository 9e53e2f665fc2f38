import assert from 'node:assert/strict'
import { once } from 'node:events'
import { connect, createServer } from 'node:http2'
import { test } from 'node:test'
import { freePort } from '../../test/support/ports.ts'
import { growingWindow, widenWindow } from './flow-control.ts'

const KIB = 1024

/** The windows, in KiB, that a call asks for if 64 KiB arrive at this interval. */
function windowsAt(intervalMs: number): number[] {
  const windows: number[] = []
  const session = {
    state: {},
    localSettings: {},
    setLocalWindowSize: () => undefined,
    settings: (given: { initialWindowSize: number }) => windows.push(given.initialWindowSize / KIB),
  }
  let now = 0
  const arrived = growingWindow({ stream: { session } }, () => now)
  for (let count = 0; count < 1000; count += 1) {
    now += intervalMs
    arrived(64 * KIB)
  }
  return windows
}

test('the HTTP/2 flow-control window grows with throughput, up to the bytes received in one second, and never beyond 6 MiB', () => {
  assert.deepEqual(windowsAt(501), [])
  assert.deepEqual(windowsAt(500), [96])
  assert.deepEqual(windowsAt(100), [96, 192, 384])
  assert.deepEqual(windowsAt(1), [96, 192, 384, 768, 1536, 3072, 6144])
})

test('a window that is wider already, as by the defaults of a newer Node.js, is not narrowed, and the other one still grows', async (context) => {
  const port = await freePort()
  const server = createServer().listen(port, '127.0.0.1')
  await once(server, 'listening')
  const session = connect(`http://127.0.0.1:${port}`, {
    settings: { initialWindowSize: 4096 * KIB },
  })
  context.after(() => {
    session.destroy()
    server.close()
  })
  await once(session, 'localSettings')
  session.setLocalWindowSize(32_768 * KIB)
  const after = async (connection: number, stream: number) => {
    widenWindow({ stream: { session } }, connection * KIB, stream * KIB)
    for (const _ of 'ab') await new Promise((resolve) => session.ping(resolve))
    const windows = [
      session.state.effectiveLocalWindowSize,
      session.localSettings.initialWindowSize,
    ]
    return windows.map((bytes = 0) => bytes / KIB)
  }
  assert.deepEqual(await after(192, 96), [32_768, 4096])
  assert.deepEqual(await after(12_288, 6144), [32_768, 6144])
  assert.deepEqual(await after(65_536, 256), [65_536, 6144])
})

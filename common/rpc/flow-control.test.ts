import assert from 'node:assert/strict'
import { test } from 'node:test'
import { growingWindow } from './flow-control.ts'

const KIB = 1024

/** The windows, in KiB, that a call asks for if 64 KiB arrive at this interval. */
function windowsAt(intervalMs: number): number[] {
  const windows: number[] = []
  const session = {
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

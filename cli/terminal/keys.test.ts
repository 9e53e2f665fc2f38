import assert from 'node:assert/strict'
import { type TestContext, test } from 'node:test'
import { keyListener } from './keys.ts'

/** What counts of these chunks, if they come so many milliseconds apart. */
function counted({ mock }: TestContext, chunks: readonly string[], apartMs: number): string[] {
  mock.timers.enable({ apis: ['setTimeout'] })
  const keys: string[] = []
  const listener = keyListener(
    (key) => keys.push(key),
    () => keys.push('Ctrl-C'),
  )
  for (const chunk of chunks) {
    listener(chunk)
    mock.timers.tick(apartMs)
  }
  mock.timers.tick(1000)
  mock.timers.reset()
  return keys
}

test('keyListener: digits typed in quick succession are each reported as a key press', (context) => {
  assert.deepEqual(counted(context, ['1', '2', '\x1b[5~', '2'], 30), ['1', '2', '2'])
})

test('keyListener: digits in an escape sequence or pasted text are not reported as key presses, even if they arrive byte by byte', (context) => {
  for (const text of ['\x1b[5~', '\x1b[6~', '\x1b[1;2A', '\x1b[15~', '\x1b3', '5001', '2\r']) {
    assert.deepEqual(counted(context, [text], 20), [])
    assert.deepEqual(counted(context, [...text], 20), [])
  }
})

test('keyListener: Ctrl-C is recognized on its own and in the middle of other input', (context) => {
  assert.deepEqual(counted(context, ['\x03', '1\x1b[\x035~'], 100), ['Ctrl-C', 'Ctrl-C'])
})

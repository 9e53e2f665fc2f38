import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { test } from 'node:test'
import { truncate } from './event.ts'

test('truncate leaves 256 characters alone, and shortens 257', () => {
  assert.equal(truncate('ü'.repeat(256)), 'ü'.repeat(256))
  assert.equal(truncate('ü'.repeat(257)), `${'ü'.repeat(255)}…`)
})

test('a truncated text does not keep the whole text in memory', () => {
  const program = `import { truncate } from ${JSON.stringify(new URL('event.js', import.meta.url))}
    const used = () => (gc(), process.memoryUsage().heapUsed)
    const before = used()
    globalThis.kept = Array.from({ length: 200 }, () => truncate(Buffer.alloc(100_000, 'a').toString()))
    console.log(String(used() - before))`
  const bytes = Number(
    execFileSync(process.execPath, ['--expose-gc', '--input-type=module', '-e', program]),
  )
  assert(bytes < 2_000_000, `${bytes} bytes are kept`)
})

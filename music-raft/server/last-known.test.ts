import assert from 'node:assert/strict'
import { test } from 'node:test'
import { orLastKnown } from './last-known.ts'

test('a cached async lookup returns its last result while a refresh hangs, and starts no second refresh', async () => {
  const open: ((answer: number) => void)[] = []
  const ask = orLastKnown(() => new Promise<number>((resolve) => open.push(resolve)), 0)
  const first = ask()
  open[0]?.(1)
  assert.equal(await first, 1)
  await new Promise(setImmediate)
  assert.deepEqual([await ask(), await ask(), open.length], [1, 1, 2])
  open[1]?.(2)
  await new Promise(setImmediate)
  const next = ask()
  open[2]?.(3)
  assert.equal(await next, 3)
})

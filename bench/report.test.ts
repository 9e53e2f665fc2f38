import assert from 'node:assert/strict'
import { join } from 'node:path'
import { test } from 'node:test'
import { needsLinux } from '../test/needs.ts'
import { cpuMicrosOf } from './load/load.ts'
import { report } from './report.ts'

test('docs/PERFORMANCE.md shows what the committed results say: npm run bench -- report', () => {
  assert(!report(join(import.meta.dirname, '../..'), { check: true }))
})

test('CPU time counts a process and what it has started, in less than ticks', {
  skip: needsLinux,
}, () => {
  const before = cpuMicrosOf([process.pid])
  const until = process.cpuUsage().user + 3000
  while (process.cpuUsage().user < until);
  const used = cpuMicrosOf([process.pid]) - before
  assert.ok(used > 2000, `${used} µs`)
  assert.equal(cpuMicrosOf([]), 0)
})

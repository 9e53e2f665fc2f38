import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { NodeDescription } from './description.ts'
import { diskFindings } from './upkeep.ts'

function adviceFor(freeRatio: number): string {
  const status = { hasDiskTrouble: true, freeRatio }
  const node = { name: 'raft-node2', disk: { kind: 'data' }, freeBytes: null, status }
  const [finding, ...others] = diskFindings(node as NodeDescription)
  assert.deepEqual([finding?.code, others], ['disk-full', []])
  return JSON.stringify([finding?.next, finding?.alternatives])
}

test('for hanging disk writes, the doctor command lists "free space" as the first remedy on a (nearly) full disk, but not on a half-empty one', () => {
  assert.match(adviceFor(0.5), /finishes no write.*quota.*Free space/)
  assert.match(adviceFor(0.02), /Free space.*If it has room.*finishes no write/)
  assert.match(adviceFor(0), /Free space/)
  assert.doesNotMatch(adviceFor(0), /finishes no write/)
})

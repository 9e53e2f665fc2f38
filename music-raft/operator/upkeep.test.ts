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

test('when a node’s disk writes hang, the doctor command’s first advice is to free space only if the disk is full or nearly full', () => {
  assert.match(adviceFor(0.5), /finishes no write.*quota.*Free space/)
  assert.match(adviceFor(0.02), /Free space.*If it has room.*finishes no write/)
  assert.match(adviceFor(0), /Free space/)
  assert.doesNotMatch(adviceFor(0), /finishes no write/)
})

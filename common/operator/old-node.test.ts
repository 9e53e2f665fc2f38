import assert from 'node:assert/strict'
import { test } from 'node:test'
import { version } from '../version.ts'
import { refuseOldNode } from './old-node.ts'

test('a node is refused if it is older than 1.5.2, by the numbers of its version', () => {
  for (const build of ['', '0.1.0', '1.4.10 (commit 9)', '1.5.1 (commit b2ec18bc)']) {
    assert.throws(() => refuseOldNode('n', build), /^Refusal: n runs .* older than 1\.5\.2\./)
  }
  for (const build of ['1.5.2', '1.5.2 (build 0a)', '1.5.10', '1.10.0', '10.0.0', version()]) {
    refuseOldNode('n', build)
  }
})

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { version } from '../version.ts'
import { refuseOldNode } from './old-node.ts'

test('a node is refused if it is older than 2.3.0, by the numbers of its version', () => {
  for (const build of ['', '0.1.0', '1.4.10 (commit 9)', '2.2.10 (commit 7b953681)']) {
    assert.throws(() => refuseOldNode('n', build), /^Refusal: n runs .* older than 2\.3\.0\./)
  }
  for (const build of ['2.3.0', '2.3.0 (build 0a)', '2.3.10', '2.10.0', '10.0.0', version()]) {
    refuseOldNode('n', build)
  }
})

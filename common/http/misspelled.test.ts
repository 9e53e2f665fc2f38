import assert from 'node:assert/strict'
import { test } from 'node:test'
import { refuseMisspelled } from './misspelled.ts'

test('a misspelled query parameter is rejected and named', () => {
  const near = [
    'nod',
    'ode',
    'nde',
    'Node',
    'NODE',
    'nodes',
    'noode',
    'ndoe',
    'onde',
    'noed',
    'nods',
    'nodr',
    'nOde',
    'nodeid',
    'nodename',
    'targetnode',
    'node1',
    'nodes[0]',
    'code_node',
  ]
  for (const name of [...near, 'node[]', ' node', 'node_id', 'nodeName', 'to-node']) {
    assert.throws(
      () => refuseMisspelled(['t', name], 'node'),
      (error: Error) => error.message.includes(`no parameter ${name}; is it node?`),
      name,
    )
  }
  for (const name of ['form', 'From', 'frm']) {
    assert.throws(() => refuseMisspelled([name], 'from'), { code: 'INVALID_ARGUMENT' }, name)
  }
})

test('the check for misspelled query parameters accepts the correct spelling, and unrelated parameters such as utm_source', () => {
  refuseMisspelled(
    ['node', 't', '_', '', 'no', 'cache', 'nocache', 'utm_source', 'from', 'id'],
    'node',
  )
})

test('the check for misspelled query parameters does not mistake a real word such as "mode" for a typo of "node"', () => {
  const words = `note mode code none nose nope Mode NOTE code[] code2 anode inode inode_count nodejs NodeJS node.js
    nodejs_version node-js-version NODE_ENV node_version nodelay noDelay no_delete nodebug no-default casino_deal`
  for (const name of words.split(/\s+/)) {
    assert.doesNotThrow(() => refuseMisspelled([name], 'node'), name)
  }
  refuseMisspelled(['prom', 'fromage'], 'from')
  refuseMisspelled(['tests', 'contexts'], 'texts')
})

import assert from 'node:assert/strict'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { temporaryFolder } from '../../test/support/leftovers.ts'
import { directories } from '../clusters/directories.ts'
import { meansOnlyOwn } from './usage.ts'

test('--data rules out other nodes, unless the folder has only ports or certificates', () => {
  const names = ['ports.json', 'certificates', 'logs', 'raft-node2', 'grpc-node1']
  for (let chosen = 0; chosen < 2 ** names.length; chosen += 1) {
    const data = temporaryFolder('usage-')
    const present = names.filter((_, at) => chosen & (1 << at))
    for (const name of present) {
      if (name === 'ports.json') writeFileSync(join(data, name), '{}')
      else mkdirSync(join(data, name))
    }
    const named = directories(data, null, {})
    const describesOthers = /ports|certificates/.test(`${present}`) && !/node/.test(`${present}`)
    assert.equal(meansOnlyOwn(named, null), !describesOthers, `${present}`)
    assert(!meansOnlyOwn({ ...named, isNamed: false }, null))
    const start = { nodes: null, isMoved: false, folder: '/other', isBarred: false }
    assert(meansOnlyOwn(named, start), 'a start on another folder is never meant')
  }
  assert(meansOnlyOwn(directories(join(temporaryFolder('usage-'), 'mistyped'), null, {}), null))
})

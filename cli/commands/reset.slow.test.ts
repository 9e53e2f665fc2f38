// `npm run reset` in a copy of the project, so that a refusal that fails deletes nobody's data.
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { before, test } from 'node:test'
import { writeFreePortMap } from '../../test/support/port-map.ts'
import { build, copyOfSources, ENVIRONMENT } from '../../test/support/working-copy.ts'

const NODES = ['data/raft-node1', 'data/grpc-node1', 'x/raft-node1', 'x/grpc-node1']
const copy = copyOfSources()

before(async () => {
  assert.equal(build(copy).status, 0)
  for (const data of ['data', 'x']) {
    mkdirSync(join(copy, data))
    await writeFreePortMap(join(copy, data))
  }
})

function reset(options: string) {
  for (const node of NODES) {
    mkdirSync(join(copy, node), { recursive: true })
    writeFileSync(join(copy, node, 'identity.json'), '{}')
  }
  const { status, stderr } = spawnSync(`npm run --silent reset ${options}`, {
    cwd: copy,
    env: { ...ENVIRONMENT, HOME: copy, npm_config_update_notifier: 'false' },
    shell: true,
    encoding: 'utf8',
    timeout: 60_000,
  })
  return { status, stderr, deleted: NODES.filter((node) => !existsSync(join(copy, node))) }
}

for (const options of [
  '--raft',
  '--2pc',
  '--cluster=',
  '--data=',
  '--raft --dry-run',
  '--raft --data=x',
  '--raft -- --data x',
  '--data= --cluster=raft',
  '--data= -- --cluster raft',
]) {
  test(`npm run reset ${options} deletes nothing, and offers no command to paste`, () => {
    const stderr = `npm has taken ${options.split(/[ =]/)[0]} for itself, and nothing was done. Write -- before all options; reset takes --cluster raft or 2pc, --data FOLDER and --dry-run.\n`
    assert.deepEqual(reset(options), { status: 1, stderr, deleted: [] })
  })
}

for (const [options, deleted] of [
  ['', ['data/raft-node1', 'data/grpc-node1']],
  ['--dry-run', []],
  ['-- --cluster 2pc --data x', ['x/grpc-node1']],
  ['--raft -- --cluster raft', ['data/raft-node1']],
  ['--data= -- --data x', ['x/raft-node1', 'x/grpc-node1']],
] as const) {
  test(`npm run reset ${options} deletes ${deleted.join(' and ') || 'nothing'}`, () => {
    assert.deepEqual(reset(options), { status: 0, stderr: '', deleted })
  })
}

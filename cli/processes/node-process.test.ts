import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { type TestContext, test } from 'node:test'
import { PORT_IN_USE } from '../../common/process/listen-error.ts'
import { eventually } from '../../test/support/child.ts'
import { freePort } from '../../test/support/ports.ts'
import { NodeProcess } from './node-process.ts'

/**
 * Starts a node whose port is taken after the first check. `check` is each later one, and can free the port. The node gets
 * `command` when it reports the lost port, which is always before its end is handled.
 */
async function launch(
  context: TestContext,
  check: (free: () => void) => void,
  command?: 'stop' | 'kill',
) {
  const port = await freePort()
  const holder = createServer()
  const ends: string[] = []
  let checks = 0
  let commanded: Promise<unknown> | undefined
  const node = new NodeProcess({
    name: 'node',
    main: join(import.meta.dirname, '../test/program.js'),
    env: { PORT: String(port) },
    print: (line) => {
      if (command !== undefined && line.includes(PORT_IN_USE)) commanded ??= node[command]()
    },
    ended: (how) => void ends.push(how),
    prepare: async () => {
      checks += 1
      if (checks === 1) await once(holder.listen(port, '127.0.0.1'), 'listening')
      else check(() => holder.close())
    },
  })
  context.after(() => node.close().then(() => holder.close()))
  await node.launch()
  // On a busy machine, `launch` gives up waiting first.
  await eventually(
    'it serves or has ended',
    (see) => see(node.state) === 'running' || ends.length > 0,
  )
  await commanded
  return { state: node.state, checks, ends }
}

test('a node that loses its port between the check and the listen is started again when the port is free', async (context) => {
  assert.deepEqual(await launch(context, (free) => free()), {
    state: 'running',
    checks: 2,
    ends: [],
  })
})

test('a node that loses its port twice stays dead', async (context) => {
  assert.deepEqual(await launch(context, () => undefined), {
    state: 'dead',
    checks: 2,
    ends: ['exit code 1'],
  })
})

test('a node that loses its port to a listener stays dead, with that reason', async (context) => {
  assert.deepEqual(await launch(context, () => assert.fail('in use')), {
    state: 'dead',
    checks: 2,
    ends: ['in use'],
  })
})

for (const command of ['stop', 'kill'] as const) {
  test(`a node that loses its port stays dead after the command ${command}`, async (context) => {
    const { state, checks, ends } = await launch(context, (free) => free(), command)
    assert.deepEqual({ state, checks, ends: ends.length }, { state: 'dead', checks: 1, ends: 1 })
  })
}

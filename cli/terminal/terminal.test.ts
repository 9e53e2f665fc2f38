import assert from 'node:assert/strict'
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { type TestContext, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { eventually } from '../../test/support/child.ts'
import { temporaryFolder } from '../../test/support/leftovers.ts'
import { freePort } from '../../test/support/ports.ts'
import { answers } from '../clusters/ports.ts'
import { askControl, type ControlAddress } from '../processes/control.ts'

const skip =
  spawnSync('script', ['--version']).status !== 0 &&
  'the terminal is made by the script command of Linux'

/** `npm start` in a terminal, with two programs for nodes. The terminal holds its output until somebody reads it. */
async function started(context: TestContext, second: Record<string, string> = {}) {
  const dataFolder = temporaryFolder('npm-start-')
  const control: ControlAddress = { cluster: 'test', port: await freePort(), dataFolder }
  const terminal = spawn('script', ['-qec', 'exec "$NODE" "$RUNNER"', '/dev/null'], {
    env: {
      PATH: process.env['PATH'],
      NODE: process.execPath,
      RUNNER: join(import.meta.dirname, '../test/runner.js'),
      CONTROL: JSON.stringify(control),
      SECOND: JSON.stringify(second),
    },
    stdio: ['pipe', 'pipe', 'inherit'],
  })
  context.after(() => terminal.kill('SIGKILL'))
  const states = async () =>
    (await askControl(control, 'GET', '/nodes').catch(() => null))?.map(({ state }) => state).join()
  await eventually('both nodes run', async (see) => see(await states()) === 'running,running')
  return { terminal, control, states }
}

test('npm start: key presses kill a node, restart it and stop all nodes; Shift-Up is ignored', {
  skip,
}, async (context) => {
  const { terminal, states } = await started(context)
  const ended = once(terminal, 'exit')
  const lines = createInterface({ input: terminal.stdout })[Symbol.asyncIterator]()
  const line = async (pattern: RegExp) => {
    for (let next = await lines.next(); !pattern.test(next.value); next = await lines.next()) {
      assert.notEqual(next.done, true, `no line ${pattern}`)
    }
  }
  terminal.stdin.write('2')
  await line(/^--> second is dead: SIGKILL. To start it: press 2, or npm run nodes/)
  terminal.stdin.write('2')
  await line(/^second \| second says hello/)
  terminal.stdin.write('\x1b[1;2A')
  await sleep(300)
  assert.doesNotMatch((await states()) ?? 'dead', /dead/)
  terminal.stdin.write('\x03')
  await line(/^--> Ctrl-C: stopping all/)
  await line(/^--> all stopped/)
  assert.deepEqual(await ended, [0, null])
})

test('npm start keeps serving, and can be stopped, while terminal output is blocked', {
  skip,
}, async (context) => {
  const { terminal, control, states } = await started(context, { FLOOD: 'true' })
  const ended = once(terminal, 'exit')
  await askControl(control, 'POST', '/nodes/one/kill')
  assert.equal(await states(), 'dead,running')
  await askControl(control, 'POST', '/stop')
  await eventually('it has ended', async (see) => !see(await answers(control.port, '127.0.0.1')))
  terminal.stdout.resume()
  assert.deepEqual(await ended, [0, null])
})

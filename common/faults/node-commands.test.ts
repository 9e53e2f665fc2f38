import assert from 'node:assert/strict'
import { test } from 'node:test'
import pino from 'pino'
import { defaultFormatter } from '../rpc/logging.ts'
import { bindService, startServer } from '../rpc/server.ts'
import { FaultInjector, faultService } from './fault-injector.ts'
import { NodeCommands } from './node-commands.ts'

const log = pino({ level: 'silent' })

test('a fault-injection command (kill, pause, …) is rejected if it reaches a node other than the one it names', async (t) => {
  const broken: string[] = []
  const server = await startServer({
    host: '127.0.0.1',
    port: 0,
    node: 'two',
    log,
    formatter: defaultFormatter,
    services: [
      bindService(faultService, {
        unary: {
          Cause: async ({ kind }) => {
            broken.push(kind)
            return {}
          },
        },
      }),
    ],
  })
  t.after(() => server.close(0))
  const address = `127.0.0.1:${server.port}`
  const commands = new NodeCommands({
    node: 'three',
    addresses: ['one', 'two'].map((name) => ({ name, address })),
    log,
    faults: new FaultInjector(),
    config: {},
  })
  for (const kind of ['kill', 'pause', 'cut', 'elect']) {
    await assert.rejects(commands.run('one', kind, ''), {
      code: 'NODE_NOT_MOVED',
      message: /this is two, not one/,
    })
  }
  assert.deepEqual(broken, [])
  await commands.run('two', 'pause', '')
  assert.deepEqual(broken, ['pause'])
})

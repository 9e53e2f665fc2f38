// The command line while a node stops, or its machine is gone.

import assert from 'node:assert/strict'
import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { writeFile } from 'node:fs/promises'
import { connect } from 'node:net'
import { join } from 'node:path'
import { type TestContext, test } from 'node:test'
import { promisify } from 'node:util'
import { removeFolder, temporaryFolder } from '../../../test/support/leftovers.ts'
import { needsLinux } from '../../../test/support/needs.ts'
import { listedTrack } from '../../queue/test/tracks.ts'
import { run } from '../program.ts'
import { FakeCluster, FakeTerminal } from './fake-cluster.ts'

for (const command of ['vote', 'load']) {
  test(`music-queue ${command}: if a node applies the write but shuts down before replying, the outcome is reported as unknown`, async (t) => {
    const cluster = await FakeCluster.start(1)
    const folder = temporaryFolder('failing-nodes-')
    t.after(() => {
      cluster.stop()
      removeFolder(folder)
    })
    const file = join(folder, 'songs.csv')
    await writeFile(file, 'title,artist\nRetry,Me\n')
    cluster.tracks.push(listedTrack({ id: 'a', title: 'A', artist: '', votes: 0, duration: 0 }))
    cluster.behave = ({ rpc }) => {
      if (rpc.startsWith('Get')) return 'serve'
      cluster.drain(1)
      return 'swallow'
    }
    const terminal = new FakeTerminal(cluster)
    const words = command === 'vote' ? ['vote', '--id', 'a', '--up', 'true'] : ['load', file]
    const code = await run([...words, '--timeout', '4s'], terminal.environment, terminal)
    assert.deepEqual([cluster.applied, code], [1, 3], terminal.stderr)
    assert.match(terminal.stderr, /is not known/)
  })
}

/** An address that drops connection requests, as an unplugged machine does: a paused listener with a full backlog. */
async function unplugged(t: TestContext): Promise<string> {
  const listen = `const server = require('node:net').createServer()
    server.listen({ host: '127.0.0.1', port: 0, backlog: 1 }, () => {
      require('node:fs').writeSync(1, String(server.address().port))
      process.kill(process.pid, 'SIGSTOP')
    })`
  const listener = spawn(process.execPath, ['-e', listen])
  t.after(() => listener.kill('SIGKILL'))
  const port = Number(String(await once(listener.stdout, 'data')))
  // Linux queues one connection more than the backlog.
  for (let queued = 0; queued < 2; queued += 1) {
    const socket = connect(port, '127.0.0.1').on('error', () => undefined)
    t.after(() => socket.destroy())
    await once(socket, 'connect')
  }
  return `127.0.0.1:${port}`
}

test('music-queue: a command exits once it has its response, even if another socket is still connecting', {
  skip: needsLinux,
}, async (t) => {
  const cluster = await FakeCluster.start(1)
  t.after(() => cluster.stop())
  const env = { QUEUE_ENDPOINTS: [await unplugged(t), ...cluster.addresses].join(',') }
  // The kernel tries to connect for two minutes.
  const options = { env, timeout: 30_000, killSignal: 'SIGKILL' } as const
  const program = join(import.meta.dirname, '../cli.js')
  const cli = (...words: string[]) =>
    promisify(execFile)(process.execPath, [program, ...words], options)
  const added = await cli('add', '--id', 'a')
  assert.match(added.stdout, /Queued by Leader/)
  assert.match(added.stderr, /queued without --title/)
  const status = await cli('status').catch((error: { killed: boolean; stdout: string }) => {
    assert.equal(error.killed, false)
    return error
  })
  assert.match(status.stdout, /not reachable: no connection in time/)
})

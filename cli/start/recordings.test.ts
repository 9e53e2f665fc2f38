import assert from 'node:assert/strict'
import { once } from 'node:events'
import { openAsBlob } from 'node:fs'
import { readFile, utimes, writeFile } from 'node:fs/promises'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { test } from 'node:test'
import { pino } from 'pino'
import { recordingSender } from '../../common/recording/download.ts'
import { readRecording } from '../../common/recording/format.ts'
import { Recorder } from '../../common/recording/recorder.ts'
import { Child } from '../../test/support/child.ts'
import { temporaryFolder } from '../../test/support/leftovers.ts'
import { freePort } from '../../test/support/ports.ts'
import { byNpm } from '../command-formatter.ts'
import { askControl, secretFile } from '../processes/control.ts'
import { offerRecordings } from './recordings.ts'

const MEMBERS = ['one', 'second'].map((name) => ({ name, env: {} }))

/** Lets a node begin a recording in its folder. */
async function record(data: string, node: string, RECORD: string): Promise<Recorder> {
  const config = { RECORD, RECORD_MAX_BYTES: 10_000 }
  const log = pino({ level: 'silent' })
  const recorder = await Recorder.open({ directory: join(data, node), node, config, log })
  assert(recorder !== null)
  recorder.begin({ part: 'raft', now: 0, start: {} })
  await recorder.close()
  return recorder
}

async function recorded() {
  const data = temporaryFolder('recordings-')
  await record(data, 'second', 'monday')
  const recorder = await record(data, 'one', 'monday')
  const offer = async (next?: string) => {
    const said: string[] = []
    await offerRecordings('raft', MEMBERS, {
      data,
      next,
      called: byNpm,
      say: (line) => said.push(line),
    })
    return said.join('\n')
  }
  return { data, recorder, offer }
}

test('npm start saves the previous run’s recording (a replayable trace of the nodes) to a file that the next recording does not overwrite', async () => {
  const { data, offer } = await recorded()
  await utimes(join(data, 'second/recording/monday/1'), 1, 1)
  const file = join(data, 'one', 'saved-recordings', 'music-monday.recording')
  assert.equal(await offer('monday'), '', 'this recording goes on')
  for (const next of [undefined, 'tuesday']) assert.ok((await offer(next)).includes(file))
  for (const { name } of MEMBERS) await record(data, name, 'tuesday')
  const { parts, missing } = await readRecording((await openAsBlob(file)).stream())
  assert.deepEqual(missing, [])
  assert.deepEqual(
    parts.map(({ node, isDead }) => [node, isDead]),
    [
      ['one', undefined],
      ['second', true],
    ],
  )
})

test('if archiving the previous run’s trace fails, npm start warns, or refuses to start if a new recording would overwrite that trace', async () => {
  const { data, offer } = await recorded()
  await writeFile(join(data, 'one', 'saved-recordings'), 'a file in place of the folder')
  assert.match(await offer(), /cannot be saved .* It stays in the folders/)
  assert.match(await offer('tuesday'), /It stays in the folders/)
})

test('under npm start, the downloadable event trace of the cluster includes a killed node’s events, read from its disk', async (context) => {
  const { data, recorder } = await recorded()
  const control = { cluster: 'test', port: await freePort(), dataFolder: data }
  const runner = new Child('runner', 'cli/test/runner.js', { CONTROL: JSON.stringify(control) })
  runner.start()
  context.after(() => runner.end('SIGKILL'))
  await runner.line(/second says hello/)
  await askControl(control, 'POST', '/nodes/second/kill')
  const CONTROL_URL = `http://127.0.0.1:${control.port}/`
  const config = {
    RECORD: 'monday',
    CONTROL_URL,
    CONTROL_SECRET: await readFile(secretFile(control), 'utf8'),
  }
  const silent = ['second', 'third'].map((node) => ({
    node,
    processName: node,
    parts: () => assert.fail('it does not answer'),
  }))
  const send = recordingSender({ cluster: 'music', recorder, config }, () => silent)
  const port = await freePort()
  const server = createServer((request, response) => void send(request, response))
  await once(server.listen(port, '127.0.0.1'), 'listening')
  context.after(() => server.close().closeAllConnections())
  const get = (query: string) => fetch(`http://127.0.0.1:${port}/recording${query}`)

  assert.deepEqual(await (await get('?show=missing')).json(), {
    missing: ['third'],
    fromFolder: ['second'],
    control: true,
  })
  for (const [query, name] of [
    ['', 'recording.gz'],
    ['?filename=long&texts=replaced', 'music-monday.recording'],
  ] as const) {
    const response = await get(query)
    assert.equal(response.headers.get('content-disposition'), `attachment; filename="${name}"`)
    const { parts, missing } = await readRecording((await response.blob()).stream())
    assert.deepEqual(
      [missing, parts.at(-1)?.node, parts.at(-1)?.isDead],
      [['third'], 'second', true],
    )
  }
  assert.equal((await fetch(`${CONTROL_URL}nodes/second/recordings/monday`)).status, 401)
})

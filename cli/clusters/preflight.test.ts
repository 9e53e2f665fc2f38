import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { cp, mkdir, symlink, writeFile } from 'node:fs/promises'
import { createServer, Server } from 'node:net'
import { join } from 'node:path'
import { test } from 'node:test'
import { temporaryFolder } from '../../test/support/leftovers.ts'
import { needsShell } from '../../test/support/needs.ts'
import { writeFreePortMap } from '../../test/support/port-map.ts'
import { freePort } from '../../test/support/ports.ts'
import { usualPorts } from './clusters.ts'
import { readPortMap } from './port-map.ts'
import { preflight } from './preflight.ts'

const ROOT = join(import.meta.dirname, '../../..')

test('npm start: if the operating system has reserved a needed port, the error suggests a ports.json that avoids it', async ({
  mock,
}) => {
  const controls = { 15161: await freePort(), 15162: await freePort() }
  mock.method(
    Server.prototype,
    'listen',
    function (this: Server, port: number, _host: string, listening: () => void) {
      if (port < 50_060) listening()
      else this.emit('error', Object.assign(new Error('permission denied'), { code: 'EACCES' }))
    },
  )
  const data = temporaryFolder('reserved-')
  const file = join(data, 'ports.json')
  await writeFile(file, JSON.stringify({ ...controls, 50062: 50100 }))
  const said = await preflight([], {}, data).catch(String)
  assert.match(said, /port 50061 .* is reserved .*Hyper-V/s)
  assert.ok(said.includes(file), said)
  await writeFile(file, said.slice(said.lastIndexOf('{')))
  assert.equal(await preflight([], {}, data), '127.0.0.1')
})

test('npm start: if another program has a port, even the control port, the suggested ports.json moves only that one', async (context) => {
  const data = temporaryFolder('taken-')
  const ports = await writeFreePortMap(data)
  await writeFile(join(data, 'control-raft'), 'the secret of an earlier start')
  const server = createServer((socket) => {
    socket
      .on('error', () => undefined)
      .resume()
      .end('HTTP/1.0 200 OK\r\n\r\nhello')
  })
  context.after(() => server.close())
  await once(server.listen(ports[15161], '127.0.0.1'), 'listening')
  const said = await preflight([], {}, data).catch(String)
  assert.doesNotMatch(said, /Ctrl-C/)
  const suggested = JSON.parse(said.slice(said.lastIndexOf('{')))
  assert.deepEqual(
    usualPorts().filter((usual) => suggested[usual] !== ports[usual]),
    [15161],
  )
})

test('npm start: ports.json may have the encodings that PowerShell writes', async () => {
  const data = temporaryFolder('encodings-')
  for (const encoding of ['utf8', 'utf16le'] as const) {
    await writeFile(join(data, 'ports.json'), '\ufeff{"5001": 6001}\r\n', encoding)
    assert.equal(readPortMap(data)(5001), 6001)
  }
})

test('npm start: the check for ports in use applies the overrides in ports.json even before the project has been built', {
  skip: needsShell,
}, async (context) => {
  const clone = temporaryFolder('unbuilt-')
  for (const name of ['cli', 'common', 'scripts', 'package.json', 'tsconfig.json']) {
    await cp(join(ROOT, name), join(clone, name), { recursive: true })
  }
  await symlink(join(ROOT, 'node_modules'), join(clone, 'node_modules'))
  await writeFile(join(clone, 'scripts/build.mjs'), 'process.exit(3)')
  const ports: Record<number, number> = {}
  for (const usual of usualPorts()) ports[usual] = await freePort()
  const server = createServer((socket) => socket.destroy()).listen(ports[5001], '127.0.0.1')
  context.after(() => server.close())
  await once(server, 'listening')
  await mkdir(join(clone, 'data'))
  await writeFile(join(clone, 'data/ports.json'), JSON.stringify(ports))
  const start = (...words: readonly string[]) =>
    String(
      spawnSync(process.execPath, ['cli/program.mjs', 'start', '2pc', ...words], {
        cwd: clone,
        env: {},
      }).stderr,
    )
  assert.match(start(), new RegExp(`^port ${ports[5001]} .* is in use`, 'm'))
  assert.match(start('--data', 'other'), /^Building/)
})

import assert from 'node:assert/strict'
import { execFile, spawn } from 'node:child_process'
import { mkdir, mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises'
import { connect, createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { createInterface } from 'node:readline'
import { type TestContext, test } from 'node:test'
import { pathToFileURL } from 'node:url'
import { openDataDirectory } from '../../common/disk/data-directory.ts'
import { NodeCommands } from '../../common/faults/node-commands.ts'
import { createLogger } from '../../common/process/logger.ts'
import { Child, eventually } from '../../test/support/child.ts'
import { temporaryFolder } from '../../test/support/leftovers.ts'
import { freePort } from '../../test/support/ports.ts'
import { clusters, gatewayPort } from '../clusters/clusters.ts'
import { directories } from '../clusters/directories.ts'
import { portsFree } from '../clusters/ports.ts'
import { byName, byNpm, withData } from '../command-formatter.ts'
import { askControl, type ControlAddress } from '../processes/control.ts'
import { pagesOf } from './addresses.ts'

const isWindows = process.platform === 'win32'
const RUNNER = 'cli/test/runner.js'
const HELLO = [/^one {4}\| one says hello$/, /^second \| second says hello$/]

/** `npm start` with two programs for nodes, and the address of its control. */
async function started(context: TestContext, second: Record<string, string> = {}) {
  const dataFolder = await mkdtemp(join(tmpdir(), 'npm-start-'))
  const control: ControlAddress = { cluster: 'test', port: await freePort(), dataFolder }
  const runner = new Child('runner', RUNNER, {
    SECOND: JSON.stringify(second),
    CONTROL: JSON.stringify(control),
  })
  runner.start()
  context.after(async () => {
    await runner.end('SIGKILL')
    await rm(dataFolder, { recursive: true })
  })
  await Promise.all(HELLO.map((line) => runner.line(line)))
  // A node says hello before it reports that it serves.
  await eventually('no node is still starting', async (see) => {
    const nodes = see(await askControl(control, 'GET', '/nodes'))
    return nodes?.every(({ state }) => state !== 'starting') ?? false
  })
  const order = (command: string) => askControl(control, 'POST', `/nodes/second/${command}`)
  const state = (nodes: Awaited<ReturnType<typeof order>>) => nodes?.[1]?.state
  return { runner, control, order, state }
}

test('npm start: log lines are whole and name their node; SIGTERM and SIGINT stop all nodes with exit 0', {
  skip: isWindows && 'Windows has no signals',
}, async (context) => {
  for (const signal of ['SIGTERM', 'SIGINT'] as const) {
    const { runner } = await started(context)
    assert.deepEqual(await runner.end(signal), { code: 0, signal: null })
    assert.ok(runner.lines.includes('one    | one stops'))
    assert.ok(runner.lines.includes('second | second stops'))
  }
})

test('a program run by npm stops when npm does, although npm’s shell forwards no signal', {
  skip: isWindows && 'Windows has no signals',
}, async (context) => {
  const folder = await mkdtemp(join(tmpdir(), 'npm-start-'))
  context.after(() => rm(folder, { recursive: true }))
  const program = join(folder, 'program.mjs')
  const watch = pathToFileURL(join(import.meta.dirname, '../../../cli/end-with-npm.mjs'))
  await writeFile(
    program,
    `await import('${watch}')
    setTimeout(() => 0, 60_000)
    process.on('SIGTERM', () => process.exit(console.log('stops')))
    console.log('runs')`,
  )
  const shell = spawn('sh', ['-c', `"${process.execPath}" "${program}"; true`])
  const lines = createInterface({ input: shell.stdout })[Symbol.asyncIterator]()
  assert.equal((await lines.next()).value, 'runs')
  shell.kill('SIGTERM')
  assert.equal((await lines.next()).value, 'stops')
})

test('npm start: a crashed node is reported in one line and not restarted, and the other node keeps running', async (context) => {
  const { runner, control } = await started(context, { EXIT_WITH: '74' })
  await runner.line(
    /^--> second is dead: exit code 74\. To start it: npm(\.cmd)? run nodes -- start second$/,
  )
  const [one, second] = (await askControl(control, 'GET', '/nodes')) ?? []
  const faults = [{ fault: 'start', time: one?.faults?.[0]?.time }]
  assert.deepEqual(one, { name: 'one', state: 'running', host: '127.0.0.1', faults })
  assert.deepEqual([second?.state, second?.failure?.exitCode], ['dead', 74])
  await askControl(control, 'POST', '/stop')
  assert.deepEqual(await runner.exit, { code: 0, signal: null })
})

test('npm start: a kill -9 by another program is remembered for the diagrams', {
  skip: isWindows && 'Windows has no signals',
}, async (context) => {
  const { runner, control } = await started(context, { EXIT_WITH: 'SIGKILL' })
  await runner.line(/^--> second is dead: SIGKILL/)
  const [, second] = (await askControl(control, 'GET', '/nodes')) ?? []
  assert.deepEqual(
    second?.faults?.map(({ fault }) => fault),
    ['start', 'kill'],
  )
})

test('npm start: a node is killed, started and stopped on request', async (context) => {
  const { runner, order, state } = await started(context)
  assert.equal(state(await order('kill')), 'dead')
  await runner.line(/^--> second is dead: SIGKILL/)
  await assert.rejects(order('kill'), /^Error: second does not run$/)
  const from = runner.lines.length
  assert.equal(state(await order('start')), 'running')
  await runner.line(/^second \| second says hello$/, { from })
  await assert.rejects(order('start'), /^Error: second runs already$/)
  assert.equal(state(await order('stop')), 'dead')
  await runner.line(/^--> second is dead: exit code 0/)
  assert.ok(runner.lines.includes('second | second stops'))
})

test('npm start: a node can be paused and resumed, and a paused node can still be shut down gracefully', {
  skip: isWindows && 'Windows cannot pause a process',
}, async (context) => {
  const { runner, order, state } = await started(context)
  assert.equal(state(await order('pause')), 'paused')
  assert.equal(state(await order('resume')), 'running')
  await order('pause')
  assert.equal(state(await order('stop')), 'dead')
  assert.ok(runner.lines.includes('second | second stops'))
})

test('a node can ask the process supervisor (npm start) to restart a dead peer, but only with the right secret', async (context) => {
  const { runner, control, order } = await started(context, { SHOW: 'CONTROL_URL' })
  const url = `http://127.0.0.1:${control.port}/`
  await runner.line(new RegExp(`^second \\| CONTROL_URL is ${url}$`))
  const secret = await readFile(join(control.dataFolder, 'control-test'), 'utf8')
  const { log } = createLogger({ node: 'one', level: 'silent', format: 'json' })
  const commands = (CONTROL_SECRET: string) =>
    new NodeCommands({
      node: 'one',
      addresses: [],
      log,
      faults: null,
      config: { CONTROL_URL: url, CONTROL_SECRET },
    })
  await order('kill')
  await assert.rejects(commands('x').run('second', 'start', ''), { code: 'NODE_NOT_MOVED' })
  await commands(secret).run('second', 'start', '')
  const states = (await askControl(control, 'GET', '/nodes'))?.map(({ state }) => state)
  assert.deepEqual(states, ['running', 'running'])
  await assert.rejects(commands(secret).run('second', 'start', ''), { code: 'NODE_NOT_MOVED' })
})

test('npm start: an HTTP request to the process supervisor to stop all nodes succeeds with its secret token, and gets 401 without', async (context) => {
  const { runner, control } = await started(context)
  const { mode } = await stat(join(control.dataFolder, 'control-test'))
  if (!isWindows) assert.equal(mode & 0o777, 0o600)
  const secret = await readFile(join(control.dataFolder, 'control-test'), 'utf8')
  for (const authorization of [undefined, `Bearer ${secret.slice(1)}`, 'Bearer ']) {
    const headers: Record<string, string> = authorization === undefined ? {} : { authorization }
    const url = `http://127.0.0.1:${control.port}/stop`
    assert.equal((await fetch(url, { method: 'POST', headers })).status, 401)
  }
  assert.equal((await askControl(control, 'GET', '/nodes'))?.length, 2)
  await askControl(control, 'POST', '/stop')
  assert.deepEqual(await runner.exit, { code: 0, signal: null })
  assert.equal(await askControl(control, 'GET', '/nodes'), null)
})

test('npm start fails if another process listens on a needed port, but waits if an outgoing connection uses it as its source port', async (context) => {
  const server = createServer((socket) => socket.on('error', () => undefined))
  context.after(() => server.close())
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  const address = server.address()
  const port = typeof address === 'object' ? (address?.port ?? 0) : 0
  const said: string[] = []
  const say = (line: string) => void said.push(line)
  const listener = (port: number) => [{ name: 'node', ports: { HTTP: port } }]
  await assert.rejects(
    portsFree(listener(port), '127.0.0.1', say),
    new Error(`port ${port} (node HTTP) is in use by another process`),
  )
  if (process.platform !== 'linux')
    return context.skip('only on Linux does a connection hold its port')
  const connection = connect(port, '127.0.0.1')
  context.after(() => connection.destroy())
  await new Promise((resolve) => connection.once('connect', resolve))
  const held = connection.localPort ?? 0
  await assert.rejects(
    portsFree([...listener(held), ...listener(port)], '127.0.0.1', () => undefined),
    new Error(`port ${port} (node HTTP) is in use by another process`),
  )
  await portsFree(listener(held), '127.0.0.1', (line) => {
    say(line)
    connection.resetAndDestroy()
  })
  assert.deepEqual(said, [
    `port ${held} (node HTTP) is held by a connection: waiting for its end, a minute at most`,
  ])
})

/** Runs the program of the test build. Resolves with its exit code and all that it prints. */
async function program(words: readonly string[], env: NodeJS.ProcessEnv = {}) {
  const main = join(import.meta.dirname, '../main.js')
  const environment = { PATH: process.env['PATH'], ...env }
  return new Promise<{ code: unknown; text: string }>((resolve) => {
    execFile(process.execPath, [main, ...words], { env: environment }, (error, stdout, stderr) =>
      resolve({ code: error?.code ?? 0, text: stdout + stderr }),
    )
  })
}

test('npm start: an unknown cluster name is rejected with the list of valid ones', async () => {
  const { code, text } = await program(['start', 'nonsense'])
  assert.equal(code, 2)
  assert.match(text, /there is no nonsense\nusage: npm(\.cmd)? start -- \[raft \| 2pc\]/)
})

test('npm start: a HOST that is no address of this machine is rejected with the variable’s name', async () => {
  const HOST = 'x86_64-conda-linux-gnu.invalid'
  const { code, text } = await program(['start'], { HOST, LOCAL_PORTS: 'true' })
  assert.equal(code, 1)
  assert.match(text, /^HOST is "x86_64-conda-linux-gnu\.invalid", and this machine has no such/)
  assert.equal(text.trim().split('\n').length, 1)
})

test('npm start: nodes connect to each other at the address given in HOST', () => {
  const { raft, '2pc': pictures } = clusters('/data', null, '::1')
  assert.match(raft?.members[0]?.env['PEERS'] ?? '', /^1=\[::1\]:15151,2=\[::1\]:15152,/)
  assert.match(raft?.members[0]?.env['PAGES'] ?? '', /^1=http:\/\/localhost:18081\//)
  assert.match(pictures?.members[0]?.env['PARTICIPANTS'] ?? '', /^grpc-node1=\[::1\]:50061,/)
  const everywhere = clusters('/data', null, '0.0.0.0')['raft']?.members[0]?.env['PEERS']
  assert.match(everywhere ?? '', /^1=127\.0\.0\.1:15151,/)
})

test('the web UI URLs that npm start logs are linked in the README, and the gateway’s URL matches the Compose file', async () => {
  const read = (file: string) => readFile(join(import.meta.dirname, '../../..', file), 'utf8')
  const readme = await read('README.md')
  const members = Object.values(clusters('/data')).flatMap((cluster) => cluster.members)
  const teacher = `http://localhost:${gatewayPort('/data')}`
  const logged =
    pagesOf(members, '127.0.0.1', { teacher, room: null }).match(/http:[^\s,]+\d/g) ?? []
  const [, gateway = ''] = /GATEWAY_PAGE: (\S+)\//.exec(await read('docker-compose.raft.yml')) ?? []
  assert.equal(logged.length, 2)
  for (const address of logged) assert.ok(readme.includes(`](${address}/)`), address)
  assert.equal(logged[0], gateway.replace(/\$\{\w+:-(\d+)\}/, '$1'))
})

test('if npm consumes --data because the "--" separator is missing, npm run reset fails and shows the correct command', async () => {
  const { code, text } = await program(['reset', '/elsewhere'], { npm_config_data: 'true' })
  assert.equal(code, 1)
  assert.match(
    text,
    /npm has taken --data .* Write -- first: npm(\.cmd)? run reset -- --data \/elsewhere$/m,
  )
})

test('if npm consumes an option of exercise, the advice keeps all words, and the exit code is not that of a counter-example', async () => {
  const { code, text } = await program(['exercise', 'raft', 'my raft.ts'], {
    npm_config_new: 'true',
  })
  assert.equal(code, 2)
  assert.match(text, /run exercise -- raft ['"]my raft\.ts['"] --new$/m)
})

test('npm run reset deletes the nodes’ data directories, but not a similarly named folder with a user’s files', async (context) => {
  const data = await mkdtemp(join(tmpdir(), 'reset-'))
  context.after(() => rm(data, { recursive: true }))
  for (const folder of ['raft-node1', 'grpc-node2']) await mkdir(join(data, folder))
  await writeFile(join(data, 'raft-node1', 'LOCK'), '')
  await writeFile(join(data, 'grpc-node2', 'holiday.jpg'), '')
  const { code, text } = await program(['reset', '--data', data])
  assert.equal(code, 0, text)
  assert.deepEqual(await readdir(data), ['grpc-node2'])
  assert.match(text, /Not deleted: grpc-node2\./)
})

test('npm run reset --dry-run deletes nothing, even if npm consumes the flag; a real reset lists only what it deleted', async () => {
  const data = temporaryFolder('reset-')
  for (const node of ['raft-node1', 'grpc-node1']) {
    await (await openDataDirectory(join(data, node), node)).close()
  }
  const reset = async (words: readonly string[], env = {}) =>
    (await program(['reset', '--data', data, ...words], env)).text
  assert.match(await reset(['--dry-run']), /would delete raft-node1, grpc-node1/)
  assert.match(await reset([], { npm_config_dry_run: 'true' }), /would delete/)
  assert.match(await reset([], { npm_config_dryrun: 'true' }), /would delete/)
  const taken = { npm_config_cluster: 'raft', npm_config_dry_run: 'true' }
  assert.match(await reset([], taken), /Write -- first: .* --cluster raft --dry-run$/m)
  assert.equal((await readdir(data)).length, 2)
  assert.match(await reset(['--cluster', 'raft']), /deleted: raft-node1\./)
  assert.deepEqual(await readdir(data), ['grpc-node1'])
  await rm(join(data, 'grpc-node1/LOCK'))
  await writeFile(join(data, 'grpc-node1/holiday.jpg'), '')
  assert.match(await reset([]), /^Nothing was deleted.*Not deleted: grpc-node1/s)
  assert.match(
    (await program(['reset', '--data', join(data, 'none')])).text,
    /^Nothing was deleted.* does not exist/,
  )
})

test('reset does not delete another program’s lock file, lost+found, or a running node’s data', async () => {
  const data = temporaryFolder('reset-')
  const others = ['raft-node1', 'raft-node1/LOG', 'raft-node2', 'raft-node2/lost+found']
  for (const folder of [...others, 'raft-node2/data-1']) await mkdir(join(data, folder))
  await writeFile(join(data, 'raft-node1/LOCK'), '')
  const running = await openDataDirectory(join(data, 'raft-node2'), 'Node 2')
  const refused = await program(['reset', '--data', data])
  await running.close()
  assert.equal(refused.code, 1, refused.text)
  assert.ok((await readdir(running.path)).includes('data-1'))
  assert.equal((await program(['reset', '--data', data])).code, 0)
  assert.deepEqual(await readdir(join(data, 'raft-node1')), ['LOCK', 'LOG'])
  assert.deepEqual(await readdir(running.path), ['lost+found'])
})

test('npm start: --data is relative to the working directory, and must not be empty or an unexpanded "~"', async () => {
  const INIT_CWD = temporaryFolder('stands-')
  const { text } = await program(['nodes', 'kill', '2', '--data', '.'], { INIT_CWD })
  assert.match(text, /^raft-node2 was not started by npm(\.cmd)? start -- --data /)
  assert.ok(text.includes(INIT_CWD), text)
  for (const odd of ['--data=', '--data=~/x']) assert.equal((await program(['nodes', odd])).code, 2)
})

test('npm start: the data directory is --data if given, else in the checkout, or in a per-user location for an installed package', () => {
  const installed = directories(undefined, null, { XDG_DATA_HOME: '/home/me/data' })
  assert.equal(installed.data, join('/home/me/data', 'votelab'))
  assert.equal(installed.certificates, join(installed.data, 'certificates'))
  assert.equal(directories(undefined, '/clone', {}).data, join('/clone', 'data'))
  assert.equal(directories('/given', '/clone', {}).data, resolve('/given'))
})

test('commands suggested to the user are written for the way the program was launched: npm run, npx or the installed binary', () => {
  const root = '/project/node_modules/votelab'
  assert.equal(byNpm('nodes start raft-node2', 'linux'), 'npm run nodes -- start raft-node2')
  assert.equal(byNpm('repair x --yes', 'win32'), 'npm.cmd run repair -- x --yes')
  assert.equal(byNpm('start'), 'npm start')
  assert.equal(byName(root, {})('start raft'), 'votelab start raft')
  assert.equal(byName(root, { npm_lifecycle_event: 'npx' })('nodes'), 'npx votelab nodes')
})

test('a command suggested to the user includes the same --data folder and npx package argument that the user launched the program with', {
  skip: isWindows && 'Windows has other quotes',
}, async () => {
  const elsewhere = withData(byNpm, '/my data')
  assert.equal(elsewhere('nodes kill 2'), "npm run nodes -- --data '/my data' kill 2")
  const home = temporaryFolder('npx-')
  const root = join(home, '_npx/1/node_modules/votelab')
  await mkdir(root, { recursive: true })
  for (const [noted, source] of [
    [{ _npx: { packages: ['./a.tgz'] } }, './a.tgz'],
    [{ dependencies: { votelab: 'git+file:///clone' } }, '--allow-git=all git+file:///clone'],
    [{ dependencies: { votelab: 'file:../../a.tgz' } }, `file:${home}/a.tgz`],
    [{ dependencies: { votelab: '^1.0.0' } }, 'votelab'],
  ] as const) {
    await writeFile(join(root, '../../package.json'), JSON.stringify(noted))
    assert.equal(byName(root, { npm_lifecycle_event: 'npx' })('lab'), `npx ${source} lab`)
  }
})

test('npm start: no two processes share a port, a name or a data directory', () => {
  const all = Object.values(clusters('/data'))
  const members = all.flatMap((cluster) => cluster.members)
  const ports = [
    ...members.flatMap((member) => Object.values(member.ports)),
    ...all.map(({ control }) => control.port),
  ]
  assert.equal(new Set(ports).size, ports.length)
  for (const values of [
    members.map(({ name }) => name),
    members.map(({ env }) => env['NODE_NAME'] ?? env['NODE_ID']),
    members.map(({ env }) => env['DATA_DIR']),
  ]) {
    assert.equal(new Set(values).size, members.length)
    assert.ok(!values.includes(undefined))
  }
})

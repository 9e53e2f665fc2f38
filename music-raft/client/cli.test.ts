import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, openSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { createServer } from 'node:http'
import { type AddressInfo, connect } from 'node:net'
import { join } from 'node:path'
import { after, afterEach, before, test } from 'node:test'
import { status } from '@grpc/grpc-js'
import { temporaryFolder } from '../../test/support/leftovers.ts'
import { needsLinux, needsShell } from '../../test/support/needs.ts'
import { listedTrack } from '../queue/test/tracks.ts'
import { run } from './program.ts'
import { timedId } from './session.ts'
import { FakeCluster, FakeTerminal } from './test/fake-cluster.ts'
import { fileOfUser } from './under-npm.ts'

let cluster: FakeCluster
before(async () => {
  cluster = await FakeCluster.start(2)
})
afterEach(() => {
  cluster.behave = () => 'serve'
  cluster.seen.length = 0
  cluster.tracks.length = 0
  cluster.played.length = 0
})
after(() => cluster.stop())

async function cli(line: string, signal?: AbortSignal) {
  const terminal = new FakeTerminal(cluster, signal)
  const words = line.split(' ').filter((word) => word !== '')
  const code = await run(words, terminal.environment, terminal)
  return { code, stdout: terminal.stdout, stderr: terminal.stderr }
}

const ADD = 'add --id 123 --title Retry --artist Me --duration 100'
const TRACK = 'id: "123"\n  title: "Retry"\n  artist: "Me"\n  duration: 100\n'

test('music-queue: add, vote, queue, metadata, play, history and remove keep the output format of the legacy client', async () => {
  const added = await cli(ADD)
  assert.equal(
    added.stdout,
    `AddTrack response: message: "Queued by Leader"\nqueue {\n  ${TRACK}}\n`,
  )
  assert.equal(added.code, 0)
  assert.match(added.stderr, /^\S+ INFO {2}Node 0 sends RPC AddTrack to Node 1$/m)
  const { stdout: voted } = await cli('vote --id 123 --up true')
  assert.match(voted, /^VoteTrack response: message: "Vote counted"\nqueue \{[^}]*\n {2}votes: 1\n/)
  assert.match((await cli('vote --id 123 --up false')).stdout, /duration: 100/)
  assert.equal((await cli('queue')).stdout, `Current Queue:\nqueue {\n  ${TRACK}}\n`)
  assert.equal(
    (await cli('metadata --id 123')).stdout,
    'Track Metadata:\nid: "123"\ntitle: "Retry"\nartist: "Me"\nduration: 100\n',
  )
  assert.match((await cli('play')).stdout, /^PlayNext response: id: "123"\ntitle: "Retry"\n/)
  assert.equal((await cli('history')).stdout, `History:\nqueue {\n  ${TRACK}}\n`)
  await cli(ADD)
  assert.match(
    (await cli('remove --id 123')).stdout,
    /^RemoveTrack response: message: "Removed"\n$/,
  )
})

test('music-queue add accepts a track without title, artist or duration, and warns of the missing options', async () => {
  const { code, stderr } = await cli('add --id 10')
  assert.equal(code, 0)
  assert.match(stderr, /^music-queue: the track is queued without --title, --artist, --duration$/m)
  assert.match((await cli('add --id 11 --title T --duration 9')).stderr, /without --artist$/m)
  assert.doesNotMatch((await cli(ADD)).stderr, /without/)
})

test('music-queue exits with 1 and a reason on standard error if the command had no effect', async () => {
  assert.equal((await cli(ADD)).code, 0)
  const again = await cli(ADD)
  assert.equal(again.code, 1)
  assert.match(again.stdout, /already queued/)
  for (const line of ['remove --id x', 'vote --id x --up true', 'metadata --id x']) {
    assert.equal((await cli(line)).code, 1, line)
  }
  cluster.tracks.length = 0
  const { code, stdout, stderr } = await cli('play -q')
  assert.deepEqual([code, stdout], [1, 'PlayNext response: \n'])
  assert.equal(stderr, 'music-queue: the queue is empty\n')
})

test('without a leader, music-queue prints "No Leader Elected Yet" and exits with 1', async () => {
  cluster.behave = () => ({ answer: { message: 'No Leader Elected Yet' } })
  const { code, stdout } = await cli(`${ADD} --timeout 2s`)
  assert.deepEqual([code, stdout], [1, 'AddTrack response: message: "No Leader Elected Yet"\n'])
})

test('music-queue exits with 3 on an unknown outcome, and the suggested retry takes effect once', async () => {
  cluster.behave = () => ({ after: status.UNAVAILABLE })
  const applied = cluster.applied
  const { code, stdout, stderr } = await cli(`${ADD} --timeout 3s`)
  assert.deepEqual([code, stdout], [3, ''])
  const [, identity] = /(--client-id \S+ --request-id \d+)/.exec(stderr) ?? []
  assert.ok(identity, stderr)
  cluster.behave = () => 'serve'
  const repeated = await cli(`${ADD} ${identity}`)
  assert.equal(repeated.code, 0)
  assert.match(repeated.stdout, /^AddTrack response: message: "Queued by Leader"/)
  assert.equal(cluster.applied, applied + 1)
})

test('music-queue: if a retried write finds no leader, the error does not say "no effect", since the first attempt may have been applied', async () => {
  cluster.behave = () => ({ answer: { message: 'No Leader Elected Yet' } })
  const repeat = (id: string) => cli(`${ADD} --timeout 1s --client-id ${id} --request-id 1`)
  const told = await repeat(timedId(Date.now() - 1000))
  assert.deepEqual([told.code, told.stdout], [3, ''])
  assert.doesNotMatch(told.stderr, /no effect/)
  // A script's own id may be in its first use.
  const own = await repeat(crypto.randomUUID())
  assert.equal(own.code, 1)
  assert.match(own.stderr, /says nothing about an earlier command/)
})

test('music-queue uses the proxy in the grpc_proxy environment variable, and ignores http_proxy and https_proxy', async (t) => {
  const tunnels: string[] = []
  const proxy = createServer().on('connect', ({ url = '' }, socket) => {
    tunnels.push(url)
    const [host, port] = url.split(':')
    const node = connect(Number(port), host, () => {
      socket.write('HTTP/1.1 200 OK\r\n\r\n')
      socket.pipe(node).pipe(socket)
    })
    node.on('error', () => socket.destroy())
    socket.on('error', () => node.destroy())
  })
  await once(proxy.listen(0, '127.0.0.1'), 'listening')
  const url = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`
  t.after(() => {
    for (const name of ['http_proxy', 'https_proxy', 'grpc_proxy']) delete process.env[name]
    proxy.close()
  })
  Object.assign(process.env, { http_proxy: url, https_proxy: url })
  delete process.env['no_grpc_proxy']
  assert.equal((await cli('queue')).code, 0)
  assert.deepEqual(tunnels, [])
  process.env['grpc_proxy'] = url
  assert.equal((await cli('queue')).code, 0)
  // If the first connection is slow, the client tries the second node as well.
  assert.equal(tunnels[0], cluster.addresses[0])
  assert(tunnels.every((address) => cluster.addresses.includes(address)))
})

const wrong = [
  '',
  'nonsense',
  'add',
  'add --id a --duration long',
  'vote --id a --up maybe',
  'queue --limit -1',
  'member add six raft-node6:50050',
  'member add 6 raft-node6',
  'completion fish',
  'play --timeout soon',
  'play --client-id 2894e6fd-267d-42d8-9b3e-8c383bed93ce',
  'play --endpoints nowhere',
  'play --endpoints a:1,a:1',
  'play extra',
]
for (const line of wrong) {
  test(`music-queue exits with 2 and a reason for the invalid arguments ${line}`, async () => {
    const { code, stdout, stderr } = await cli(line)
    assert.deepEqual([code, stdout], [2, ''])
    assert.notEqual(stderr, '')
    assert.equal(cluster.seen.length, 0)
  })
}

test('with --json, every music-queue command prints JSON, also on failure', async () => {
  const { stdout } = await cli(`--json ${ADD}`)
  const answer = JSON.parse(stdout)
  assert.equal(answer.ok, true)
  assert.deepEqual([answer.code, answer.leader, answer.term], ['APPLIED', 1, 7])
  assert.equal(answer.queue[0].title, 'Retry')
  for (const line of [
    'queue',
    'history',
    'status',
    'members',
    'metadata --id 123',
    'transfer',
    'play',
  ]) {
    JSON.parse((await cli(`${line} --json`)).stdout)
  }
  cluster.behave = () => ({ after: status.UNAVAILABLE })
  const failed = await cli(`${ADD} --json --timeout 1s`)
  const { ok, outcome, clientId, requestId } = JSON.parse(failed.stdout)
  assert.deepEqual([ok, outcome, requestId, failed.code], [false, 'unknown', 1, 3])
  assert.match(clientId, /^[0-9a-f-]{36}$/)
})

test('music-queue: control characters in track ids, titles or arguments are never printed raw to the terminal', async () => {
  const name = 'a\u001b[2J\u009b\u202e\u0007b'
  await cli(`add --id ${name} --title ${name}`)
  const lines = ['load NAME', 'load a NAME', 'NAME', 'metadata --id NAMEx', 'queue --json']
  for (const line of [...lines, 'metadata --id NAME --json']) {
    const { stdout, stderr } = await cli(line.replace('NAME', name))
    assert.doesNotMatch((stdout + stderr).replaceAll('\n', ''), /[\p{Cc}\u202e]/u, line)
    if (line.endsWith('--json'))
      assert.ok(JSON.stringify(JSON.parse(stdout)).includes(JSON.stringify(name)))
  }
})

test('music-queue queue --all fetches all pages of a paginated listing; without --all, a note says that more tracks exist', async () => {
  for (const id of ['a', 'b', 'c']) await cli(`add --id ${id}`)
  const cut = await cli('queue --limit 2 -q')
  assert.equal(cut.stdout.match(/id:/g)?.length, 2)
  assert.equal(cut.stderr, 'music-queue: up to track 2 of 3; --offset 2 goes on, --all shows all\n')
  const all = await cli('queue --limit 2 --all -q')
  assert.equal(all.stdout.match(/Current Queue:/g)?.length, 1)
  assert.equal(all.stdout.match(/id:/g)?.length, 3)
  assert.equal(all.stderr, '')
})

test('music-queue status prints a row for every node, including one that does not answer', async () => {
  const two = cluster.addresses.join(',')
  const { code, stdout } = await cli(`status --endpoints ${two},127.0.0.1:1`)
  const lines = stdout.split('\n')
  assert.equal(code, 0)
  assert.match(lines[0] ?? '', /^NODE +ADDRESS +ROLE +TERM +LEADER/)
  assert.match(lines[1] ?? '', /^ +1 .* leader +7 +1 /)
  assert.match(lines[2] ?? '', /^ +2 .* follower +7 +1 /)
  assert.equal(lines[3], '   3  127.0.0.1:1      – not reachable: connect ECONNREFUSED 127.0.0.1:1')
})

test('music-queue status lists a member that is not among the configured endpoints', async () => {
  const member = { voter: true, lastContactMs: 5 }
  cluster.behave = ({ rpc, node }) => {
    const members = [1, 2, 6].map((id) => ({ ...member, id, address: `raft-node${id}:50050` }))
    return rpc === 'Status' ? { answer: { id: node, role: 'leader', members } } : 'serve'
  }
  const { code, stdout } = await cli('status')
  assert.equal(code, 0)
  assert.match(stdout, /^ +6 +raft-node6:50050 +– a voter that is not among the endpoints$/m)
  assert.equal(stdout.trimEnd().split('\n').length, 4)
})

test('music-queue status shows a node as a non-member if the leader does not list it', async () => {
  const members = [{ id: 1, address: 'raft-node1:50050', voter: true }]
  cluster.behave = ({ node }) =>
    node === 1 ? { answer: { id: 1, role: 'leader', term: 7, members } } : 'serve'
  assert.match((await cli('status')).stdout, /^ *2 +\S+ +no member /m)
})

test('music-queue status warns and exits with 1 if two nodes have different state hashes at the same applied log index', async () => {
  cluster.behave = ({ rpc, node }) =>
    rpc === 'Status'
      ? { answer: { id: node, role: 'follower', lastApplied: 12, stateHash: `hash${node}` } }
      : 'serve'
  const { code, stderr } = await cli('status')
  assert.equal(code, 1)
  assert.match(stderr, /nodes 1 and 2 differ after entry 12/)
})

test('member add --voter sends the admin token, and retries until the leader accepts the change', async () => {
  cluster.behave = ({ rpc }) =>
    rpc === 'Promote' && cluster.seen.filter((seen) => seen.rpc === 'Promote').length < 3
      ? { code: status.FAILED_PRECONDITION, details: 'not yet', error: 'MEMBERSHIP_REFUSED' }
      : 'serve'
  const terminal = new FakeTerminal(cluster)
  const words = ['member', 'add', '6', 'raft-node6:50050', '--voter']
  const code = await run(words, { ...terminal.environment, ADMIN_TOKEN: 'secret-token' }, terminal)
  assert.equal(code, 0, terminal.stderr)
  const changes = cluster.seen.filter(({ rpc }) => rpc !== 'Status')
  assert.deepEqual(
    changes.map(({ rpc, adminToken }) => [rpc, adminToken]),
    ['AddLearner', 'Promote', 'Promote', 'Promote'].map((rpc) => [rpc, 'secret-token']),
  )
  assert.match(terminal.stdout, /^NODE +ADDRESS/)
})

test('music-queue: if npm run swallows a flag because "--" was left out, nothing is sent and the error shows the correct command line', async () => {
  for (const [words, taken, advice] of [
    ['add 5', { npm_config_id: 'true' }, 'add --id 5'],
    ['add play', { npm_config_id: '5', npm_config_title: 'true' }, 'add --id 5 --title play'],
    ['load 7 a.csv', { npm_config_from: 'true' }, 'load a.csv --from 7'],
    ['transfer', { npm_config_token_description: '3' }, 'transfer --to 3'],
    ['member add 6 a:1', { npm_config_voter: 'true' }, 'member add 6 a:1 --voter'],
  ] as const) {
    const terminal = new FakeTerminal(cluster)
    const environment = { ...terminal.environment, ...taken }
    const name = 'npm run --silent client --'
    assert.equal(await run(words.split(' '), environment, terminal, name), 2)
    assert.match(terminal.stderr, /npm has taken (--\w+ )+for itself, and nothing was done/)
    assert.ok(terminal.stderr.endsWith(`${name} ${advice}\n`), terminal.stderr)
  }
  assert.equal(cluster.seen.length, 0)
})

test('music-queue: if it is unclear which word was the value of a swallowed flag, the error shows no command', async () => {
  const terminal = new FakeTerminal(cluster)
  const environment = { ...terminal.environment, npm_config_id: 'true' }
  assert.equal(await run(['add', 'a', 'b'], environment, terminal, 'npm run client --'), 2)
  assert.equal(
    terminal.stderr,
    'music-queue: npm has taken --id for itself, and nothing was done. Repeat your command, and write -- once, before these options.\n',
  )
  assert.equal(cluster.seen.length, 0)
})

test('music-queue does not mistake npm’s own settings, such as a timeout in .npmrc, for command-line options that npm swallowed', async () => {
  for (const ofNpm of [
    { npm_package_name: 'votelab', npm_config_timeout: '60000' },
    { npm_package_name: 'party', npm_config_limit: '5' },
  ]) {
    const terminal = new FakeTerminal(cluster)
    assert.equal(await run(['queue'], { ...terminal.environment, ...ofNpm }, terminal), 0)
  }
})

test('music-queue: under npm run, a relative file path is looked up in the project root first, then where the user ran npm', () => {
  const under = { INIT_CWD: import.meta.dirname }
  assert.equal(fileOfUser('songs.csv', under, assert.fail), join(import.meta.dirname, 'songs.csv'))
  assert.equal(fileOfUser('package.json', under, assert.fail), 'package.json')
  assert.equal(fileOfUser('-', under, assert.fail), '-')
})

test('music-queue: watch --help shows the default interval as "1s"', async () => {
  assert.match((await cli('watch --help')).stdout, /default:\s+1s/)
})

test('music-queue: --help says how to give an endpoint with its node’s id', async () => {
  assert.match((await cli('--help')).stdout, /3=host:port/)
})

test('music-queue: retries against an unreachable cluster are logged only once per endpoint', async () => {
  const { code, stderr } = await cli('add --id a --timeout 2s --endpoints 127.0.0.1:1,127.0.0.1:2')
  assert.equal(code, 1)
  assert.equal(stderr.match(/sends RPC AddTrack/g)?.length, 2)
})

test('music-queue transfer --to accepts a node’s id (2) or its name (raft-node2)', async () => {
  await cli('transfer --to raft-node2')
  await cli('transfer --to 2')
  const asked = cluster.seen.filter(({ rpc }) => rpc === 'TransferLeadership')
  assert.deepEqual(
    asked.map(({ request }) => request['to']),
    [2, 2],
  )
})

test('music-queue watch reprints the nodes and the queue only when they change, and exits with 0 when interrupted', async () => {
  const stop = new AbortController()
  const terminal = new FakeTerminal(cluster, stop.signal)
  const ended = run(['watch', '--interval', '10ms'], terminal.environment, terminal)
  const views = () => terminal.stdout.match(/^NODE/gm)?.length ?? 0
  const shown = async (count: number) => {
    while (views() < count) await new Promise((resolve) => setTimeout(resolve, 5))
  }
  await shown(1)
  await cli('add --id watched')
  await shown(2)
  assert.match(terminal.stdout, /1 +0 +watched/)
  stop.abort()
  assert.equal(await ended, 0)
  assert.equal(views(), 2)
})

test('music-queue watch stops polling the cluster and printing updates while its standard output is blocked', async () => {
  const stop = new AbortController()
  let written = 0
  const terminal = new FakeTerminal(cluster, stop.signal)
  terminal.out = () => {
    written += 1
    return new Promise((resolve) => {
      stop.signal.addEventListener('abort', () => resolve())
    })
  }
  const ended = run(['watch', '--interval', '1ms'], terminal.environment, terminal)
  while (written === 0) await new Promise((resolve) => setTimeout(resolve, 5))
  const asked = cluster.seen.length
  await new Promise((resolve) => setTimeout(resolve, 100))
  assert.deepEqual([written, cluster.seen.length], [1, asked])
  stop.abort()
  assert.equal(await ended, 0)
})

test('music-queue: the help of every command has an example', async () => {
  const original = ['add', 'play', 'vote', 'remove', 'metadata', 'queue', 'history']
  const cluster = ['status', 'members', 'transfer', 'watch', 'load', 'completion', '']
  const member = ['member', 'member add', 'member promote', 'member remove']
  for (const command of [...original, ...cluster, ...member]) {
    const { code, stdout } = await cli(`${command} --help`)
    assert.equal(code, 0)
    assert.match(stdout, /^Examples?:\n(.*\n)* .*music-queue /m, command)
  }
})

test('music-queue: shell completion covers every command and option', {
  skip: needsShell,
}, async () => {
  const { stdout } = await cli('completion bash')
  for (const word of ['add', 'member', 'promote', 'transfer', '--from', '--endpoints']) {
    assert.ok(stdout.includes(word), word)
  }
  const script = `${stdout}\nCOMP_WORDS=(music-queue member pro); COMP_CWORD=2; _music_queue; echo "\${COMPREPLY[@]}"`
  const bash = spawn('bash', ['-c', script], { stdio: ['ignore', 'pipe', 'inherit'] })
  let completed = ''
  bash.stdout.on('data', (chunk: Buffer) => {
    completed += String(chunk)
  })
  await once(bash, 'close')
  assert.equal(completed.trim(), 'promote')
  assert.match((await cli('completion zsh')).stdout, /^#compdef music-queue\n/)
})

test('music-queue: the process sets its exit code, keeps standard output clean for scripts, and handles a closed pipe', async () => {
  const entry = join(import.meta.dirname, 'cli.js')
  const start = (words: string) =>
    spawn(process.execPath, [entry, ...words.split(' ')], {
      env: { PATH: process.env['PATH'], QUEUE_ENDPOINTS: cluster.addresses.join(',') },
      stdio: ['ignore', 'pipe', 'pipe'],
    })
  const add = start(ADD)
  let stdout = ''
  add.stdout.on('data', (chunk: Buffer) => {
    stdout += String(chunk)
  })
  assert.deepEqual(await once(add, 'close'), [0, null])
  assert.match(stdout, /^AddTrack response: message: "Queued by Leader"\n/)

  const watch = start('watch --interval 10ms')
  await once(watch.stdout, 'data')
  watch.stdout.destroy()
  const changes = setInterval(() => cluster.tracks.push({ ...TRACK_FIELDS }), 20)
  assert.deepEqual(await once(watch, 'close'), [0, null])
  clearInterval(changes)
})

test('music-queue: if standard output cannot be written, the command exits with 1 and prints its result on standard error', {
  skip: needsLinux,
}, async () => {
  const entry = join(import.meta.dirname, 'cli.js')
  const full = openSync('/dev/full', 'w')
  const start = async (words: string) => {
    const child = spawn(process.execPath, [entry, '-q', ...words.split(' ')], {
      env: { PATH: process.env['PATH'], QUEUE_ENDPOINTS: cluster.addresses.join(',') },
      stdio: ['ignore', full, 'pipe'],
    })
    let stderr = ''
    child.stderr?.on('data', (chunk: Buffer) => {
      stderr += String(chunk)
    })
    const [code] = await once(child, 'close')
    return { code, stderr }
  }
  await cli(ADD)
  const { code, stderr } = await start('play')
  assert.equal(code, 1)
  assert.match(stderr, /standard output cannot be written: ENOSPC/)
  assert.match(stderr, /^PlayNext response: id: "123"\ntitle: "Retry"$/m)
  for (const words of ['queue', 'status', 'play --json', 'watch --count 1', '--help']) {
    const other = await start(words)
    assert.equal(other.code, 1, `${words}: ${other.stderr}`)
  }
  closeSync(full)
})

const TRACK_FIELDS = listedTrack({ id: 'x', title: '', artist: '', votes: 0, duration: 0 })

test('music-queue load: if the project root and the user’s folder have different files of that name, both are named', async () => {
  const folder = temporaryFolder('subfolder-')
  await writeFile(join(folder, 'package.json'), '')
  const stderrIn = async (INIT_CWD: string) => {
    const terminal = new FakeTerminal(cluster)
    await run(
      ['load', './package.json', '--dry-run'],
      { ...terminal.environment, INIT_CWD },
      terminal,
    )
    return terminal.stderr
  }
  const both = `reading ${join(process.cwd(), 'package.json')}, not ${join(folder, 'package.json')};`
  assert.ok((await stderrIn(folder)).includes(both))
  assert.doesNotMatch(await stderrIn(process.cwd()), /reading .*, not/)
})

// Commands that could open, destroy or drop something that nobody has asked them to.
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import {
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { pathToFileURL } from 'node:url'
import { clusters } from '../../cli/clusters/clusters.ts'
import { hostOf } from '../../cli/clusters/preflight.ts'
import { commonSchema, readConfig } from '../../common/process/config.ts'
import { isBeyondLoopback } from '../../common/process/exposure.ts'
import { NEEDS_SHARP } from '../../picture-2pc/test/photos.ts'
import { mountDisk, whyNoDisks } from '../support/disk-mount.ts'
import { needsLinux } from '../support/needs.ts'
import { Installation, MAIN } from './installation.ts'
import { missing, write } from './users.ts'

const withoutDisks = (await whyNoDisks()) ?? false

test('without certificates, only LOCAL_PORTS lets a node listen beyond loopback', async () => {
  assert.equal(readConfig({}, commonSchema).HOST, '127.0.0.1')
  assert.equal(readConfig({ HOST: '', TLS_CERT: 'node.pem' }, commonSchema).HOST, '0.0.0.0')
  await using at = await Installation.create()
  const members = Object.values(clusters(at.data)).flatMap(({ members }) => members.slice(0, 2))
  for (const { main, env } of members) {
    const { status, stderr } = spawnSync(process.execPath, [join(MAIN, '../..', main)], {
      env: { ...env, HOST: '0.0.0.0' },
      encoding: 'utf8',
      timeout: 30_000,
    })
    assert.equal(status, 2)
    assert.match(stderr, /TLS_CERT.*LOCAL_PORTS=true/)
  }
  const folder = join(at.data, 'certificates')
  for (const HOST of ['0.0.0.0', '::', 'laptop', '127.example']) {
    assert.equal(hostOf({ HOST }, folder), '127.0.0.1')
    assert.equal(hostOf({ HOST, LOCAL_PORTS: 'TRUE' }, folder), HOST)
  }
  await at.succeed('certificates')
  assert.equal(hostOf({ HOST: '0.0.0.0' }, folder), '0.0.0.0')
})

test('without HOST, a node refuses peers that could not reach it, unless LOCAL_PORTS opens it', async () => {
  assert.equal(readConfig({ LOCAL_PORTS: 'true' }, commonSchema).HOST, '0.0.0.0')
  for (const [address, expected] of Object.entries({
    '192.0.2.7:1': true,
    '[2001:db8::7]:1': true,
    '127.0.0.2:1': false,
    '[::1]:1': false,
    '0.0.0.0:1': false,
    'tunnel:1': false,
  })) {
    assert.equal(isBeyondLoopback(address), expected, address)
  }
  await using at = await Installation.create()
  const members = Object.values(clusters(at.data)).flatMap(({ members }) => members.slice(0, 2))
  // A node that passes this check ends at its data directory, before it calls anybody.
  const DATA_DIR = join(at.data, 'ports.json')
  for (const { main, env } of members) {
    const remote = JSON.parse(JSON.stringify(env).replaceAll('=127.0.0.1:', '=192.0.2.7:'))
    for (const more of [{}, { LOCAL_PORTS: 'true' }, { HOST: '127.0.0.1' }]) {
      const { status, stderr } = spawnSync(process.execPath, [join(MAIN, '../..', main)], {
        env: { ...remote, HOST: '', DATA_DIR, ...more },
        encoding: 'utf8',
        timeout: 30_000,
      })
      const isRefused = status === 2 && /^HOST is not set.*192\.0\.2\.7.*LOCAL_PORTS/.test(stderr)
      assert.equal(isRefused, Object.keys(more).length === 0, `${main}: ${stderr}`)
    }
  }
})

test('start and certificates refuse an incomplete folder, and change nothing in it', async () => {
  await using at = await Installation.create()
  await at.succeed('certificates')
  const folder = join(at.data, 'certificates')
  const content = () => readdirSync(folder).map((name) => readFileSync(join(folder, name), 'utf8'))
  for (const [file, commands] of [
    ['ca.pem', ['start', 'certificates']],
    ['ca-key.pem', ['certificates']],
    ['token.env', ['start']],
    ['grpc-node2.pem', ['start']],
  ] as const) {
    renameSync(join(folder, file), join(at.folder, file))
    const before = content()
    for (const command of commands) {
      const { code, text } = await at.run([command])
      assert.deepEqual([code, text.includes(`it lacks ${file}`)], [1, true], text)
      assert.equal(text.includes('delete the folder'), file.startsWith('ca'), text)
    }
    assert.deepEqual(content(), before)
    renameSync(join(at.folder, file), join(folder, file))
  }
  await at.succeed('certificates')
  writeFileSync(join(folder, 'token.env'), 'API_TOKEN=\n')
  assert.match((await at.run(['start'])).text, /it lacks the API_TOKEN.*delete that file and renew/)
  const authority = readFileSync(join(folder, 'ca.pem'), 'utf8')
  for (const file of ['token.env', 'grpc-node2.pem']) rmSync(join(folder, file))
  await at.succeed('certificates')
  await at.start('2pc')
  assert.equal(readFileSync(join(folder, 'ca.pem'), 'utf8'), authority)
})

test('at a terminal, reset names the nodes and asks, unless it has --yes', {
  skip: needsLinux,
}, async () => {
  await using at = await Installation.create()
  const folder = join(at.data, 'raft-node1')
  const isDeletedBy = async (words: readonly string[], line: string, redirection = '') => {
    mkdirSync(folder, { recursive: true })
    writeFileSync(join(folder, 'identity.json'), '{}')
    const text = await at.answer(['reset', ...words], line, { npm_config_yes: 'true' }, redirection)
    assert.equal(/raft-node1 in .*\[y\/N\]/.test(text), words.length === 0, text)
    return !existsSync(folder)
  }
  assert.deepEqual(
    [await isDeletedBy([], ''), await isDeletedBy([], 'y'), await isDeletedBy(['--yes'], '')],
    [false, true, true],
  )
  for (const redirection of ['2>/dev/null', '>/dev/null 2>&1']) {
    for (const line of ['n', 'y'])
      assert.equal(await isDeletedBy([], line, redirection), line === 'y')
  }
})

test('if reset cannot open the terminal for its question, it says so and names --yes', {
  skip: needsLinux,
}, async () => {
  await using at = await Installation.create()
  const [folder, said] = [join(at.data, 'raft-node1'), join(at.folder, 'said')]
  mkdirSync(folder)
  writeFileSync(join(folder, 'identity.json'), '{}')
  // After setsid, the input is still a terminal, but the process has no terminal of its own.
  const reset = (more: string) => {
    const command = `setsid --wait '${process.execPath}' '${MAIN}' reset --data '${at.data}' ${more} >'${said}' 2>&1`
    return spawnSync('script', ['-qec', command, '/dev/null']).status
  }
  assert.deepEqual([reset(''), existsSync(folder)], [1, true])
  assert.match(readFileSync(said, 'utf8'), /^Nothing was changed.*cannot be opened.*--yes/)
  assert.deepEqual([reset('--yes'), existsSync(folder)], [0, false])
})

describe('with running clusters, in a shell that exports HOST', () => {
  let at: Installation
  before(async () => {
    at = await Installation.create()
    Object.assign(at.settings, { HOST: 'name-of-this-laptop', RECORD: 'first' })
    await at.start()
    await write(at, 'raft', 'd')
    await write(at, 'raft', 'e')
    await write(at, '2pc', 'picture')
  })
  after(() => at[Symbol.asyncDispose]())

  const vote = async (body: object, headers = {}) => {
    const init = {
      method: 'POST',
      body: JSON.stringify(body),
      headers: { 'content-type': 'application/json', ...headers },
    }
    const answer = await at.fetch('raft-node1', '/api/queue/VoteTrack', init)
    return `${answer.status} ${await answer.text()}`
  }

  test('start stays on loopback, and says so once', () => {
    assert.equal(
      at.transcript.join('').match(/stay on loopback although HOST is name-of-this-laptop/g)
        ?.length,
      1,
    )
  })

  test('a --dry-run that npm has taken is obeyed or refused, also in a script of another project', async () => {
    writeFileSync(join(at.folder, 'list.txt'), 'Me - Listed\n')
    const env = { npm_config_dry_run: 'true', npm_package_name: 'party' }
    for (const words of [
      'certificates',
      'nodes kill 1',
      'start',
      'backup b.tar',
      'exercise raft r.ts --new',
      'client remove --id d',
      'client member remove 5',
    ]) {
      const { code, text } = await at.run(words.split(' '), { env })
      assert.deepEqual([code, /has no dry run/.test(text)], [2, true], `${words}: ${text}`)
    }
    for (const words of ['nodes', 'reset', 'client queue', 'client load list.txt']) {
      const { code, text } = await at.run(words.split(' '), { env })
      assert.equal(code, 0, text)
    }
    assert.doesNotMatch(await at.succeed('client', 'queue'), /Listed/)
    assert.deepEqual(await missing(at, 'raft', ['d']), [])
  })

  test('an option that names what to act on is refused with two values, and not with one value twice', async () => {
    for (const words of [
      'backup --cluster 2pc --cluster raft',
      'reset --cluster=2pc --cluster raft',
      'reset --data x --data y',
      'repair 1 --from 1 --from 2',
      'client remove --id d --id=e',
      'client transfer --to 1 --to 2',
      'client queue --data=x',
    ]) {
      const { code, text } = await at.run(words.split(' '))
      assert.deepEqual([code, /takes one value/.test(text)], [2, true], `${words}: ${text}`)
    }
    await at.succeed(...'client metadata --id d --id d --timeout 1 --timeout 20'.split(' '))
    assert.deepEqual(await missing(at, 'raft', ['d', 'e']), [])
  })

  test('the client takes --data anywhere, and lists it', async () => {
    assert.match(
      await at.succeed('client', '--json', 'metadata', '--data', at.data, '--id', 'd'),
      /"title": ?"d"/,
    )
    await at.succeed('client', 'add', '--id', 'f', '--title', '--data', '--data', at.data)
    assert.match(await at.succeed('client', 'queue', '--data', at.data), /--data/)
    assert.equal((await at.run(['client', 'queue', '--data'])).code, 2)
    assert.match(await at.succeed('client', '--help'), /--data <dir>/)
  })

  test('over HTTP a vote needs "up", Idempotency-Key needs the ids, and a command for a node takes no body', async () => {
    for (const body of [{ id: 'e' }, { id: 'e', up: null }])
      assert.match(await vote(body), /^400 .*up must be/)
    const key = { 'idempotency-key': 'k' }
    assert.match(await vote({ id: 'e', up: true }, key), /^400 .*x-client-id and x-request-id/)
    const ids = { 'x-client-id': '2894e6fd-267d-42d8-9b3e-8c383bed93ce', 'x-request-id': '1' }
    assert.match(await vote({ id: 'e', up: false }, { ...key, ...ids }), /^200 .*"votes":-1/)
    const cut = async (body: string) =>
      (await at.fetch('raft-node1', '/nodes/1/cut', { method: 'POST', body })).status
    assert.deepEqual([await cut('from=2'), await cut('{}')], [400, 200])
  })

  test('a call with a field in the address is refused, and [] is an empty message', async () => {
    const call = async (path: string, body: string) => {
      const init = { method: 'POST', body, headers: { 'content-type': 'application/json' } }
      return (await at.fetch('raft-node1', `/api/${path}`, init)).status
    }
    for (const path of [
      'queue/PlayNext?id=e',
      'queue/PlayNext?ID=e',
      'queue/GetQueue?limit=1',
      'admin/TransferLeadership?to=2',
    ]) {
      assert.equal(await call(path, '{}'), 400, path)
    }
    assert.deepEqual(await missing(at, 'raft', ['d', 'e']), [])
    assert.equal(await call('queue/GetQueue?_=1700000000', '[]'), 200)
    assert.equal(await call('queue/GetQueue', '[1]'), 400)
  })

  test('a command fails if a full disk cuts its output off', { skip: withoutDisks }, async () => {
    await using disk = await mountDisk(1)
    const path = join(disk.path, 'out')
    for (const words of [
      'client queue --json',
      'diagram transaction --format svg',
      'doctor --json',
      'nodes',
    ]) {
      const [word = '', ...more] = words.split(' ')
      for (const isFull of [false, true]) {
        // The last page of the file has room for the beginning of the output.
        writeFileSync(path, Buffer.alloc(65_536 - 10))
        if (isFull) disk.fill()
        const output = openSync(path, 'a')
        const { status, stderr } = spawnSync(
          process.execPath,
          [MAIN, word, '--data', at.data, ...more],
          { stdio: ['ignore', output, 'pipe'], encoding: 'utf8', env: {} },
        )
        closeSync(output)
        disk.free()
        assert.deepEqual(
          [status, /cannot be written/.test(stderr)],
          [Number(isFull), isFull],
          `${words}: ${stderr}`,
        )
      }
    }
  })

  test('RECORD=false records nothing, and a new recording deletes no other', async () => {
    for (const name of ['false', '0', 'OFF'])
      assert.equal(readConfig({ RECORD: name }, commonSchema).RECORD, undefined)
    for (const name of ['false', 'second']) {
      await at.stop()
      at.settings['RECORD'] = name
      await at.start('2pc')
    }
    assert.deepEqual(readdirSync(join(at.data, 'grpc-node1', 'recording')).sort(), [
      'first',
      'second',
    ])
  })
})

test(
  'start --room says that guests see no pictures, only if sharp is missing',
  NEEDS_SHARP,
  async () => {
    await using at = await Installation.create()
    const hooks = join(at.folder, 'hooks.mjs')
    writeFileSync(
      hooks,
      `export const resolve = (name, context, next) => next(name === 'sharp' ? 'no-sharp' : name, context)`,
    )
    const withoutSharp = { NODE_OPTIONS: `--experimental-loader=${pathToFileURL(hooks)}` }
    // No room opens, because start cannot read this file.
    writeFileSync(join(at.data, 'ports.json'), 'damaged')
    assert.match(
      (await at.run(['start', '--room'], { env: withoutSharp })).text,
      /Guests see no pictures/,
    )
    assert.doesNotMatch((await at.run(['start', '--room'])).text, /Guests see no pictures/)
  },
)

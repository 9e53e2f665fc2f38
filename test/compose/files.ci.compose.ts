import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { cp, mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { after, before, test } from 'node:test'
import { promisify } from 'node:util'
import { parse } from 'yaml'
import { command } from './engine.ts'

const ROOT = join(import.meta.dirname, '../../..')
const PICTURES = ['grpc-node1', 'grpc-node2', 'grpc-node3', 'http-node1']
const MUSIC = ['nginx-grpc', 'raft-node1', 'raft-node2', 'raft-node3', 'raft-node4', 'raft-node5']
const BOTH = 'docker-compose.2pc.yml:docker-compose.raft.yml'

/** A copy of what Compose reads, with a token. A user's certificates stay untouched. */
let folder = ''

before(async () => {
  folder = await mkdtemp(join(tmpdir(), 'compose-files-'))
  const names = (await readdir(ROOT)).filter((name) => name.startsWith('docker-compose.'))
  for (const name of [...names, '.env', 'operating', 'music-raft/gateway']) {
    await cp(join(ROOT, name), join(folder, name), { recursive: true })
  }
  await mkdir(join(folder, 'certificates'))
  await writeFile(join(folder, 'certificates/token.env'), 'API_TOKEN=secret\n')
})

after(() => rm(folder, { recursive: true, force: true }))

test('docker compose without -f includes both clusters, and the COMPOSE_ variables in .env reach no container', async () => {
  const services = async (...files: readonly string[]) =>
    (await command('docker', 'compose', ...files, 'config', '--services')).split('\n').toSorted()
  assert.deepEqual(await services(), [...PICTURES, ...MUSIC].toSorted())
  assert.deepEqual(await services('-f', 'docker-compose.2pc.yml'), PICTURES)
  assert.deepEqual(await services('-f', 'docker-compose.raft.yml'), MUSIC)
  assert.doesNotMatch(await command('docker', 'compose', 'config'), /COMPOSE_/)
})

test('every installed Docker Compose version accepts every documented combination of compose files', async (t) => {
  const combinations = await documentedCombinations()
  for (const known of [BOTH, 'docker-compose.raft.yml', `${BOTH}:docker-compose.tls.yml`]) {
    assert(combinations.has(known), `the documents name ${known}, and this test did not find it`)
  }
  for (const [version, [program = '', ...words]] of await composePrograms()) {
    t.diagnostic(`Compose ${version} reads ${[...combinations].join(', ')}`)
    for (const files of combinations) {
      const env = { ...process.env, COMPOSE_FILE: files }
      await promisify(execFile)(program, [...words, 'config', '-q'], { cwd: folder, env })
    }
  }
})

test('exactly the documented environment variables pass from the shell to the Compose containers', async () => {
  const document = await readFile(join(ROOT, 'docs/SETTINGS.md'), 'utf8')
  const namesIn = (text: string) =>
    new Set([...text.matchAll(/`([A-Z][A-Z_]+)`/g)].map(([, name = '']) => name))
  const [, listed = ''] = /^## With Docker Compose$(.*?)The others are/ms.exec(document) ?? []
  assert(namesIn(listed).has('MAX_TRACKS') && namesIn(listed).has('REQUEST_TIMEOUT_MS'))
  const shell = Object.fromEntries([...namesIn(document)].map((name) => [name, 'from the shell']))
  assert(['HOST', 'PORT', 'DATA_DIR', 'TLS_CERT', 'API_TOKEN'].every((name) => name in shell))
  const env = { ...process.env, ...shell, COMPOSE_FILE: `${BOTH}:docker-compose.tls.yml` }
  for (const [version, [program = '', ...words]] of await composePrograms()) {
    const said = await promisify(execFile)(program, [...words, 'config'], { cwd: folder, env })
    const { services } = parse(said.stdout) as {
      services: Record<string, { environment?: Record<string, string> }>
    }
    const given = Object.values(services).flatMap(({ environment = {} }) =>
      Object.entries(environment),
    )
    const reached = given.filter(([, value]) => value === 'from the shell').map(([name]) => name)
    assert.deepEqual([...new Set(reached)].sort(), [...namesIn(listed)].sort(), version)
    assert(given.some(([name, value]) => name === 'API_TOKEN' && value === 'secret'))
  }
})

test('each port that Compose publishes can be changed by an environment variable, and the configured URLs then use the new port', async () => {
  const music = [1, 2, 3, 4, 5, 6].flatMap((id) => [50050 + id, 18080 + id])
  const usual = [5001, 50061, 50062, 50063, 15051, 18080, ...music]
  const moved = Object.fromEntries(usual.map((port) => [`PORT_${port}`, String(port + 1000)]))
  for (const [version, [program = '', ...words]] of await composePrograms()) {
    const ports = async (COMPOSE_FILE: string, variables: object) => {
      const env = { ...process.env, ...variables, COMPOSE_FILE, COMPOSE_PROFILES: 'sixth' }
      const said = await promisify(execFile)(program, [...words, 'config'], { cwd: folder, env })
      return new Set(said.stdout.match(/(?<=published: "?|127\.0\.0\.1:|localhost:)\d+/g))
    }
    assert.deepEqual(await ports(BOTH, {}), new Set(usual.map(String)), version)
    for (const files of [BOTH, `${BOTH}:docker-compose.tls.yml`]) {
      assert.deepEqual(await ports(files, moved), new Set(Object.values(moved)), version)
    }
  }
})

test('nginx’s DNS resolver is set to the first nameserver in its container’s resolv.conf, IPv4 or IPv6', async () => {
  const [program, file] = [
    join(ROOT, 'music-raft/gateway/resolver.awk'),
    join(folder, 'resolv.conf'),
  ]
  for (const [address, written] of [
    ['10.89.0.1', '10.89.0.1'],
    ['fd00::1', '[fd00::1]'],
  ]) {
    await writeFile(file, `search dns.podman\nnameserver ${address}\nnameserver 192.0.2.1\n`)
    assert.equal(
      await command('awk', '-f', program, file),
      `resolver ${written} valid=1s ipv6=off;`,
    )
  }
})

test('container image names include their registry, because Podman assumes no default', async () => {
  for (const file of [
    'Dockerfile',
    'music-raft/gateway/Dockerfile',
    'operating/docker-compose.monitoring.yml',
  ]) {
    assert.doesNotMatch(
      await readFile(join(ROOT, file), 'utf8'),
      /(FROM|image:) (?!docker\.io\/)\S+:/,
      file,
    )
  }
})

/** The values of COMPOSE_FILE, and the files after `-f`, in the documents and the compose files. */
async function documentedCombinations(): Promise<ReadonlySet<string>> {
  const found = new Set<string>()
  for (const place of ['.', 'docs', 'operating']) {
    for (const name of await readdir(join(ROOT, place))) {
      if (!/\.(md|yml|env)$|^\.env$/.test(name)) continue
      const text = await readFile(join(ROOT, place, name), 'utf8')
      for (const [, files = ''] of text.matchAll(/COMPOSE_FILE=(\w[\w./:-]+)/g)) found.add(files)
      for (const [, files = ''] of text.matchAll(/docker[- ]compose((?: -f \w[\w./-]+)+)/g)) {
        found.add(files.trim().replace(/^-f /, '').replaceAll(' -f ', ':'))
      }
    }
  }
  return found
}

/** Each version of Compose that is installed, and how it is called. */
async function composePrograms(): Promise<ReadonlyMap<string, readonly string[]>> {
  const folders = (process.env['PATH'] ?? '').split(delimiter)
  const names = await Promise.all(folders.map((each) => readdir(each).catch(() => [])))
  const standalone = names.flat().filter((name) => /^docker-compose(-v\d+)?$/.test(name))
  const found = new Map<string, readonly string[]>()
  for (const program of [['docker', 'compose'], ...standalone.map((name) => [name])]) {
    const [name = '', ...words] = program
    const version = await command(name, ...words, 'version', '--short').catch(() => null)
    if (version !== null) found.set(version, program)
  }
  assert(found.size > 0, 'there is no Compose on this machine')
  return found
}

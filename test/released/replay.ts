import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import * as grpc from '@grpc/grpc-js'
import { loadSync } from '@grpc/proto-loader'
import protobuf from 'protobufjs'
import { RaftCluster } from '../../music-raft/test/cluster.ts'
import { PictureCluster } from '../../picture-2pc/test/cluster.ts'
import { removeFolder, temporaryFolder, watchProcess } from '../support/leftovers.ts'
import { FOLDER, isObject, masked, type Row, type Section } from './table.ts'

// The table was recorded with this switch. With it, a 64-bit field that was not sent is the number 0, and not a string.
Object.assign(protobuf.util, { Long: null })
protobuf.configure()

const DEADLINE_MS = 60_000
/** Programs act on these. */
const HEADERS =
  /^(allow|content-disposition|content-type|x-(leader|served-by|next-after|picture-node))$/

/** The protos as they were released, so that a changed field number or type is found. */
const PROTOS = loadSync(
  ['picture', 'queue', 'admin'].map((name) => join(FOLDER, 'protos', `${name}.proto`)),
  { keepCase: true, longs: String, enums: String, bytes: String, defaults: true },
)

/** Where the requests of a section go. */
interface Target {
  readonly url: string
  readonly address: string
  stop(): Promise<void>
}

/**
 * Sends the rows of a section to fresh processes, and yields each row with its answer. `checkout`: a release that is built,
 * with its tests. Without it, today's test build answers.
 */
export async function* replay(
  section: Section,
  rows: readonly Row[],
  checkout?: string,
): AsyncGenerator<readonly [Row, unknown]> {
  const { url, address, stop } = await start(section, checkout)
  try {
    for (const row of rows) {
      if (row.http !== undefined) yield [row, masked(await request(url, row.http, row))]
      else if (row.grpc !== undefined) yield [row, masked(await call(address, row.grpc, row))]
      else yield [row, masked(await run(commandOf(row, checkout), address, row))]
    }
  } finally {
    await stop()
  }
}

async function start(section: Section, checkout: string | undefined): Promise<Target> {
  if (section === 'commands') return { url: '', address: '', stop: () => Promise.resolve() }
  const build = checkout === undefined ? {} : { measured: checkout }
  if (section === 'pictures') {
    // A busy machine must not change an answer.
    const env = { VOTE_TIMEOUT_MS: '20000', ACK_TIMEOUT_MS: '20000', MAX_PICTURE_BYTES: '1024' }
    const cluster = await PictureCluster.start({ ...build, env })
    const address = `127.0.0.1:${cluster.participantPorts[0]}`
    return { url: cluster.url, address, stop: () => cluster.stop() }
  }
  // With one node, the leader and the term are always the same.
  const cluster = await RaftCluster.start({ ...build, size: 1 })
  const { url, port } = cluster.node(1)
  return { url, address: `127.0.0.1:${port}`, stop: () => cluster.stop() }
}

async function request(url: string, line: string, { send, file, headers, shape }: Row) {
  const [method = '', path = ''] = line.split(' ')
  const init: RequestInit = {
    method,
    headers: { ...headers },
    signal: AbortSignal.timeout(DEADLINE_MS),
  }
  if (file !== undefined) {
    init.body = new FormData()
    init.body.set('file', new Blob([file[1]]), file[0])
  } else if (send !== undefined) {
    init.body = typeof send === 'string' ? send : JSON.stringify(send)
    init.headers = { 'content-type': 'application/json', ...headers }
  }
  const response = await fetch(url + path, init)
  const body = jsonOrText(await response.text())
  const told = [...response.headers].filter(
    ([name, value]) => HEADERS.test(name) && !value.startsWith('application/json'),
  )
  return {
    status: response.status,
    ...(told.length === 0 ? {} : { headers: Object.fromEntries(told) }),
    body: masked(response.ok ? body : withoutSentences(body), shape),
  }
}

/** The sentences of an error are for people, and may change. */
function withoutSentences(body: unknown): unknown {
  if (!isObject(body)) return body
  const sentences = ['error', 'message'].filter((name) => typeof body[name] === 'string')
  return { ...body, ...Object.fromEntries(sentences.map((name) => [name, '<string>'])) }
}

async function call(address: string, name: string, { send = {}, headers = {}, shape }: Row) {
  const [service = '', rpc = ''] = name.split('/')
  const method = (PROTOS[service] as grpc.ServiceDefinition)[rpc]
  if (method === undefined) throw new Error(`no method ${name} was released`)
  const { path, requestSerialize, responseDeserialize } = method
  const client = new grpc.Client(address, grpc.credentials.createInsecure(), {
    'grpc.enable_http_proxy': 0,
  })
  const metadata = grpc.Metadata.fromHttp2Headers(headers)
  const options = { deadline: Date.now() + DEADLINE_MS }
  return new Promise((resolve) => {
    client.makeUnaryRequest(
      path,
      requestSerialize,
      responseDeserialize,
      send,
      metadata,
      options,
      (error, reply) => {
        client.close()
        if (error === null) resolve({ status: 'OK', reply: masked(reply, shape) })
        else
          resolve({
            status: grpc.status[error.code],
            code: error.metadata.get('x-error-code')[0] ?? null,
          })
      },
    )
  })
}

/** The program and its words. An npm script runs without the step that builds it, which would take most of the time. */
function commandOf({ client, npm, program }: Row, checkout: string | undefined): string[] {
  const root = checkout ?? join(FOLDER, '../..')
  const built = (path: string) =>
    join(root, checkout === undefined ? path.replace(/^dist/, '.test-build') : path)
  if (client !== undefined) return [built('dist/music-raft/client/cli.js'), ...client.split(' ')]
  const [first = '', ...words] = (npm ?? program ?? '').split(' ')
  if (npm === undefined) return [built(first), ...words]
  const { scripts } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
  const [, runner, what = ''] =
    /^node (?:scripts|cli)\/(run|program)\.mjs (\S+)$/.exec(scripts[first]) ?? []
  if (runner === undefined) throw new Error(`cannot run the npm script ${first}: ${scripts[first]}`)
  return runner === 'run' ? [built(what), ...words] : [built('dist/cli/main.js'), what, ...words]
}

async function run(
  command: readonly string[],
  address: string,
  { send, file, env, stderr, shape }: Row,
) {
  const cwd = temporaryFolder('command-')
  try {
    if (file !== undefined) writeFileSync(join(cwd, file[0]), file[1])
    const child = watchProcess(
      spawn(process.execPath, command, {
        cwd,
        env: { PATH: process.env['PATH'], QUEUE_ENDPOINTS: address, ...env },
        timeout: 5 * DEADLINE_MS,
      }),
    )
    child.stdin.end(typeof send === 'string' ? send : undefined)
    const [out, err, [exit]] = await Promise.all([
      text(child.stdout),
      text(child.stderr),
      once(child, 'close'),
    ])
    const said = stderr === undefined ? {} : { stderr: new RegExp(stderr).exec(err)?.[0] ?? err }
    // A command for people may print a table above its line of JSON.
    const stdout =
      shape === true
        ? masked(jsonOrText(out.trimEnd().split('\n').at(-1) ?? ''), true)
        : jsonOrText(out)
    return { exit, stdout, ...said }
  } finally {
    removeFolder(cwd)
  }
}

function jsonOrText(body: string): unknown {
  try {
    return JSON.parse(body)
  } catch {
    return body
  }
}

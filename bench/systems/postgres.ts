import { type ChildProcess, execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, existsSync, openSync, readdirSync, readFileSync } from 'node:fs'
import { chmod, chown } from 'node:fs/promises'
import { delimiter, join } from 'node:path'
import { eventually } from '../../test/support/child.ts'
import { removeFolder, temporaryFolder, watchProcess } from '../../test/support/leftovers.ts'
import { freePorts } from '../../test/support/ports.ts'
import { session, USER } from '../load/postgres.ts'
import { PICTURE, type PictureSystem } from './system.ts'

/** Debian keeps its servers here and not on the PATH. */
const DEBIAN = '/usr/lib/postgresql'
/** Each caller needs a session, and PostgreSQL's default is 100. */
const SESSIONS = 300
const TABLE = `CREATE TABLE pictures (
  name text PRIMARY KEY, likes integer NOT NULL, uploaded timestamptz NOT NULL, data bytea NOT NULL)`

/**
 * Three PostgreSQL nodes on loopback. Their settings are the defaults, durable ones among them (fsync,
 * synchronous_commit and full_page_writes on), but for the number of sessions and of prepared transactions, which are
 * off by default.
 */
export class Postgres implements PictureSystem {
  readonly name = 'PostgreSQL'
  readonly version: string
  readonly client = 'postgres'
  readonly loadProcesses = 2
  readonly addresses: readonly string[]
  readonly #folder: string
  readonly #servers: readonly ChildProcess[]

  private constructor(programs: string, folder: string, ports: readonly number[], as: object) {
    const said = execFileSync(join(programs, 'postgres'), ['--version'], { encoding: 'utf8' })
    this.version = /\d[\d.]*/.exec(said)?.[0] ?? 'unknown'
    this.addresses = ports.map((port) => `127.0.0.1:${port}`)
    this.#folder = folder
    this.#servers = ports.map((port) => launch(programs, folder, port, as))
  }

  /** Throws if no PostgreSQL is installed, and says how to get it. */
  static async start(): Promise<Postgres> {
    const programs = findPrograms()
    const folder = temporaryFolder('bench-postgres-')
    const account = unprivileged()
    if (account !== null) await chown(folder, account.uid, account.gid)
    await chmod(folder, 0o755)
    const system = new Postgres(programs, folder, await freePorts(3), { cwd: folder, ...account })
    const serves = (address: string) => () => query(address, TABLE).catch(() => false)
    await Promise.all(
      system.addresses.map((address) => eventually('PostgreSQL serves', serves(address))),
    )
    return system
  }

  async store(names: readonly string[]): Promise<void> {
    const insert = `INSERT INTO pictures SELECT name, 0, now(), $2 FROM unnest($1::text[]) AS name`
    await Promise.all(this.addresses.map((address) => query(address, insert, [names, PICTURE])))
  }

  pids(): readonly number[] {
    return this.#servers.flatMap(({ pid }) => pid ?? [])
  }

  async stop(): Promise<void> {
    await Promise.all(
      this.#servers.map(async (server) => {
        if (server.exitCode !== null || server.signalCode !== null) return
        server.kill('SIGINT') // its fast shutdown
        await once(server, 'exit')
      }),
    )
    removeFolder(this.#folder)
  }
}

/** The folder of the PostgreSQL on the PATH, or of Debian's newest. */
function findPrograms(): string {
  const debian = existsSync(DEBIAN)
    ? readdirSync(DEBIAN)
        .sort((a, b) => Number(b) - Number(a))
        .map((version) => join(DEBIAN, version, 'bin'))
    : []
  const found = [...(process.env['PATH'] ?? '').split(delimiter), ...debian].find((folder) =>
    ['initdb', 'postgres'].every((name) => folder !== '' && existsSync(join(folder, name))),
  )
  if (found !== undefined) return found
  throw new Error(
    'PostgreSQL is not installed. On Debian or Ubuntu: apt-get install postgresql; or put initdb and postgres (12 or later) on the PATH.',
  )
}

/** PostgreSQL refuses to run as root. This is who runs it instead; null: whoever runs this. */
function unprivileged(): { readonly uid: number; readonly gid: number } | null {
  if (process.getuid?.() !== 0) return null
  const accounts = readFileSync('/etc/passwd', 'utf8').split('\n')
  for (const name of ['postgres', 'nobody']) {
    const [, , uid, gid] = accounts.find((line) => line.startsWith(`${name}:`))?.split(':') ?? []
    if (uid !== undefined && gid !== undefined) return { uid: Number(uid), gid: Number(gid) }
  }
  throw new Error('PostgreSQL refuses to run as root, and there is no user postgres or nobody')
}

function launch(programs: string, folder: string, port: number, as: object): ChildProcess {
  const data = join(folder, String(port))
  const log = openSync(join(folder, `${port}.log`), 'a')
  // Only initdb's own files are not fsynced. The server's all are.
  const init = ['--pgdata', data, '--username', USER, '--auth=trust', '--no-sync', '--no-locale']
  execFileSync(join(programs, 'initdb'), [...init, '--encoding=UTF8'], {
    ...as,
    stdio: ['ignore', log, log],
  })
  const settings = [
    ...['listen_addresses=127.0.0.1', `port=${port}`, 'unix_socket_directories='],
    ...[`max_connections=${SESSIONS}`, `max_prepared_transactions=${SESSIONS}`],
  ]
  const args = ['-D', data, ...settings.flatMap((setting) => ['-c', setting])]
  const server = spawn(join(programs, 'postgres'), args, { ...as, stdio: ['ignore', log, log] })
  closeSync(log)
  return watchProcess(server)
}

async function query(address: string, text: string, values: unknown[] = []): Promise<true> {
  const client = await session(address)
  try {
    await client.query(text, values)
    return true
  } finally {
    await client.end()
  }
}

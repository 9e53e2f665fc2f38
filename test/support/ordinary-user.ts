import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { chown, mkdir, mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import type { TestContext } from 'node:test'
import { watchProcess } from './leftovers.ts'

/** `nobody` and `nogroup` of most systems. */
const NOBODY = 65534
/** A folder where npm finds packages if there is no registry. By default every test downloads them. */
const { INSTALL_CACHE } = process.env

/**
 * Somebody who has only an empty folder, and no rights elsewhere. If the tests run as root, it is another user. Nothing of
 * the environment is inherited but the way to programs and to the registry.
 */
export class OrdinaryUser {
  readonly folder: string
  readonly #ids = process.getuid?.() === 0 ? { uid: NOBODY, gid: NOBODY } : {}
  readonly #env: Record<string, string>

  private constructor(folder: string) {
    this.folder = folder
    const passed = ['PATH', 'NODE_EXTRA_CA_CERTS', 'npm_config_registry', 'npm_config_cafile']
    this.#env = Object.fromEntries(passed.map((name) => [name, process.env[name] ?? '']))
    this.#env['HOME'] = join(folder, 'home')
    this.#env['npm_config_cache'] = INSTALL_CACHE ?? join(folder, 'home', '.npm')
    this.#env['PATH'] =
      `${join(folder, 'bin')}:${join(folder, 'node_modules/.bin')}:${process.env['PATH']}`
  }

  static async create(context: TestContext): Promise<OrdinaryUser> {
    const user = new OrdinaryUser(await mkdtemp(join(tmpdir(), 'ordinary-')))
    context.after(() => rm(user.folder, { recursive: true, force: true, maxRetries: 5 }))
    for (const name of ['home', 'bin']) await mkdir(join(user.folder, name))
    await user.own('', 'home', 'bin')
    return user
  }

  /** Gives files in the folder to the user. */
  async own(...names: readonly string[]): Promise<void> {
    const { uid, gid } = this.#ids
    if (uid === undefined || gid === undefined) return
    for (const name of names) await chown(join(this.folder, name), uid, gid)
  }

  start(command: string, ...words: readonly string[]): ChildProcess {
    const options = { cwd: this.folder, env: this.#env, ...this.#ids }
    return watchProcess(spawn(command, words, { ...options, stdio: ['ignore', 'pipe', 'pipe'] }))
  }

  /** Resolves with all that the command has printed. Rejects if it fails. */
  async run(command: string, ...words: readonly string[]): Promise<string> {
    const child = this.start(command, ...words)
    let text = ''
    for (const stream of [child.stdout, child.stderr]) {
      stream?.on('data', (chunk: Buffer) => {
        text += String(chunk)
      })
    }
    const [code] = await once(child, 'close')
    // The system may give one of the usual ports to a connection of another test. The command then waits, and says so.
    text = text.replace(/^.*port \d+ .* is held by a connection: waiting.*\n/gm, '')
    if (code !== 0) throw new Error(`${command} ${words.join(' ')} ended with ${code}:\n${text}`)
    return text
  }
}

/** Starts both clusters with these words. Resolves when the music has a leader. */
export async function startClusters(
  user: OrdinaryUser,
  ...words: readonly string[]
): Promise<{ stop(): Promise<unknown> }> {
  const child = user.start('votelab', ...words)
  const ended = once(child, 'close')
  const lines: string[] = []
  await new Promise<void>((resolve, reject) => {
    for (const input of [child.stdout, child.stderr]) {
      if (input === null) continue
      createInterface({ input }).on('line', (line) => {
        lines.push(line)
        if (line.startsWith('--> The first leader is elected. Open ')) resolve()
      })
    }
    child.once('exit', () => reject(new Error(`it has ended:\n${lines.join('\n')}`)))
  })
  return {
    stop: () => {
      child.kill('SIGTERM')
      return ended
    },
  }
}

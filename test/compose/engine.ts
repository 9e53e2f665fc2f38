import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { promisify } from 'node:util'
import { eventually } from '../support/child.ts'
import { openLog } from '../support/evidence.ts'

const run = promisify(execFile)
const ROOT = join(import.meta.dirname, '../../..')
/** A command that hangs is ended, and its error shows what it has printed. The longest one is a first build. */
const OPTIONS = { cwd: ROOT, maxBuffer: 64 * 1024 * 1024, timeout: 7 * 60_000 }

/** Runs a program at the root of the project. Resolves with its standard output, trimmed. */
export async function command(program: string, ...words: readonly string[]): Promise<string> {
  return (await run(program, words, OPTIONS)).stdout.trim()
}

/** Runs `docker` with these words. */
export function docker(...words: readonly string[]): Promise<string> {
  return whenPortsAreFree(() => command('docker', ...words))
}

/** On Linux, a closed connection keeps its port for 60 s (TIME_WAIT). This is a little longer. */
const PORT_WAIT_MS = 75_000

/**
 * Runs a command that publishes ports, and repeats it while one of them is taken. The system also gives most ports of
 * the compose files to outgoing connections, so any program may have one of them for a moment. `act` must be safe to
 * repeat.
 */
export async function whenPortsAreFree<T>(act: () => Promise<T>): Promise<T> {
  for (let end = 0; ; await setTimeout(1_000)) {
    try {
      return await act()
    } catch (error) {
      end ||= Date.now() + PORT_WAIT_MS // the first attempt may include a build
      if (!String(error).includes('address already in use') || Date.now() > end) throw error
      console.error('a port of the compose file is taken by a connection: waiting for its end')
    }
  }
}

/** The parts of the output of `docker inspect` that the tests need. */
export interface Inspected {
  readonly State: {
    readonly ExitCode: number
    readonly Health?: { readonly Status: string }
  }
  readonly HostConfig: {
    readonly ReadonlyRootfs: boolean
    readonly CapDrop: readonly string[] | null
    readonly SecurityOpt: readonly string[] | null
    readonly Init: boolean | null
    readonly RestartPolicy: { readonly Name: string }
    readonly LogConfig: { readonly Config: Readonly<Record<string, string>> }
    readonly PortBindings: Readonly<
      Record<string, readonly { readonly HostIp: string; readonly HostPort: string }[]>
    >
  }
  readonly NetworkSettings: {
    readonly Networks: Readonly<Record<string, { readonly IPAddress: string }>>
  }
}

/** Starts a compose file under its own project name, so that it does not touch a user's data. */
export class Compose {
  readonly project: string
  readonly #program: readonly string[]
  readonly #file: string
  readonly #containers: readonly string[]
  readonly #folder: string

  private constructor(
    program: readonly string[],
    file: string,
    project: string,
    containers: readonly string[],
    folder: string,
  ) {
    this.#program = program
    this.#file = file
    this.project = project
    this.#containers = containers
    this.#folder = folder
  }

  /**
   * Finds Compose, the newest first, and removes what an earlier run under this project name has left. Rejects if
   * there are other containers with these names, because they may belong to a user. `file` may be empty: then Compose
   * reads the files that `.env` names. `folder` is another clone of this project.
   */
  static async prepare(
    file: string,
    project: string,
    containers: readonly string[],
    folder: string = ROOT,
  ) {
    const program = await composeProgram()
    const compose = new Compose(program, file, project, containers, folder)
    await compose.run(['--profile', 'sixth', 'down', '--volumes'])
    const names = (await docker('ps', '-a', '--format', '{{.Names}}')).split('\n')
    const taken = containers.filter((name) => names.includes(name))
    if (taken.length > 0) {
      throw new Error(`there are containers named ${taken.join(', ')}: stop and remove them first`)
    }
    return compose
  }

  /** `docker compose -f FILE …`, with variables added to its environment. */
  async run(words: readonly string[], env: Readonly<Record<string, string>> = {}): Promise<string> {
    const [program = '', ...first] = this.#program
    const file = this.#file === '' ? [] : ['-f', this.#file]
    const all = [...first, '-p', this.project, ...file, ...words]
    const options = { ...OPTIONS, cwd: this.#folder, env: { ...process.env, ...env } }
    return (await whenPortsAreFree(() => run(program, all, options))).stdout
  }

  /** These lines, in which `docker compose` then means this project. */
  own(lines: string): string {
    return lines.replaceAll('docker compose', [...this.#program, '-p', this.project].join(' '))
  }

  /** Runs a line of a shell on this project. Resolves with its output, trimmed. */
  shell(line: string): Promise<string> {
    return whenPortsAreFree(() => command('sh', '-c', this.own(line)))
  }

  /**
   * Pastes a printed line into a terminal, whole and unchanged, and agrees to each question. Resolves with all that the
   * terminal shows. Rejects if the line fails. With `declines`, it answers no. It needs `script` of util-linux.
   */
  async paste(line: string, { declines = false } = {}): Promise<string> {
    const words = ['--quiet', '--return', '--command', this.own(line), '/dev/null']
    const child = spawn('script', words, { cwd: ROOT, timeout: OPTIONS.timeout })
    const answer = (yes: string) => child.stdin.write(`${declines ? 'no' : yes}\n`)
    let text = ''
    child.stdout.on('data', (chunk: Buffer) => {
      text += chunk
      if (String(chunk).includes('[y/N] ')) answer('y')
      if (String(chunk).includes('to accept this loss: ')) answer('I understand')
    })
    const [code] = await once(child, 'close')
    if (code !== 0) throw new Error(`${line}\nhas ended with ${code}:\n${text}`)
    return text
  }

  async down(): Promise<void> {
    await this.keepLogs()
    await this.run(['--profile', 'sixth', 'down', '--volumes'])
  }

  /** The log of a container, without the first `from` lines. Each message comes without its time and level. */
  async messages(container: string, from = 0): Promise<readonly string[]> {
    const lines = (await docker('logs', container)).split('\n').filter((line) => line !== '')
    return lines.slice(from).map((line) => line.replace(/^\S+ [A-Z]+ +/, ''))
  }

  /** How many lines it has logged. */
  async lineCount(container: string): Promise<number> {
    return (await this.messages(container)).length
  }

  async logged(container: string, pattern: RegExp, from = 0): Promise<void> {
    await eventually(`${container} logs ${pattern}`, async (see) =>
      see(await this.messages(container, from)).some((line) => pattern.test(line)),
    )
  }

  async inspect(container: string): Promise<Inspected> {
    const [inspected] = JSON.parse(await docker('inspect', container)) as Inspected[]
    if (inspected === undefined) throw new Error(`no container ${container}`)
    return inspected
  }

  /** The address of a container in the project's network. */
  async address(container: string): Promise<string> {
    const { Networks } = (await this.inspect(container)).NetworkSettings
    return Object.values(Networks)[0]?.IPAddress ?? ''
  }

  /** Runs `act` while another container holds this address, which is the lowest free one. */
  async occupying(network: string, address: string, act: () => Promise<unknown>): Promise<void> {
    const image = await docker('inspect', '--format', '{{.Image}}', this.#containers[0] ?? '')
    const name = `${this.project}-placeholder`
    await docker('run', '-d', '--rm', '--name', name, '--network', network, image, 'sleep', '60')
    try {
      const held = await this.address(name)
      if (held !== address) throw new Error(`the engine gave ${held}, not ${address}`)
      await act()
    } finally {
      await docker('rm', '-f', name)
    }
  }

  /** Copies the log of every container to the evidence of the test. */
  async keepLogs(): Promise<void> {
    const copies = this.#containers.map(async (name) => {
      const log = await run('docker', ['logs', name], OPTIONS).catch(() => null)
      if (log !== null) openLog(name)(log.stdout + log.stderr)
    })
    await Promise.all(copies)
  }
}

async function composeProgram(): Promise<readonly string[]> {
  for (const program of [['docker', 'compose'], ['docker-compose']]) {
    const [name = '', ...words] = program
    try {
      await command(name, ...words, 'version')
      return program
    } catch {
      // the other one, then
    }
  }
  throw new Error('neither docker compose nor docker-compose is there')
}

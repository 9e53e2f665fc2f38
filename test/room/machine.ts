import { type ChildProcess, execFileSync, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import type { Socket } from 'node:net'
import { join } from 'node:path'
import { Agent } from 'undici'
import { temporaryFolder, watchProcess } from '../leftovers.ts'

/** For the option `skip`. */
export const needsNamespaces =
  spawnSync('unshare', ['--net', 'ip', 'link', 'add', 'type', 'veth']).status !== 0 &&
  'this needs root on Linux, and the commands unshare, nsenter and ip'

type Dialed = { readonly id: number; readonly error?: string }

/** A network namespace, as a stand-in for a computer or a phone. It ends with its last process. */
export class Machine implements Disposable {
  readonly #dialer: ChildProcess
  readonly #waiting = new Map<number, (dialed: Dialed, socket: Socket) => void>()
  #lastId = 0

  private constructor(dialer: ChildProcess) {
    this.#dialer = dialer
    dialer.on('message', (dialed: Dialed, socket: Socket) => {
      this.#waiting.get(dialed.id)?.(dialed, socket)
      this.#waiting.delete(dialed.id)
    })
  }

  static async start(): Promise<Machine> {
    const words = ['--net', process.execPath, join(import.meta.dirname, 'dialer.js')]
    const dialer = watchProcess(spawn('unshare', words, { stdio: [0, 1, 2, 'ipc'] }))
    await once(dialer, 'message')
    const machine = new Machine(dialer)
    machine.ip('link set lo up')
    return machine
  }

  /** The words before a command that is to run here. */
  get enter(): readonly [string, string] {
    return ['nsenter', `--net=/proc/${this.#dialer.pid}/ns/net`]
  }

  ip(...commands: readonly string[]): void {
    const [program, namespace] = this.enter
    execFileSync(program, [namespace, 'ip', '-batch', '-'], { input: commands.join('\n') })
  }

  /** Joins two machines by a cable. Each end is called `wifi`. */
  plugInto(other: Machine): void {
    this.ip(`link add wifi type veth peer name wifi netns ${other.#dialer.pid}`)
    for (const machine of [this, other]) machine.ip('link set wifi up')
  }

  /** The path of a script that runs this program here. */
  script(program: string): string {
    const path = join(temporaryFolder('machine-'), 'run')
    writeFileSync(path, `#!/bin/sh\nexec ${this.enter.join(' ')} '${program}' "$@"\n`, {
      mode: 0o755,
    })
    return path
  }

  /** A connection that begins here, at the address `localAddress`. */
  connect(host: string, port: number, localAddress?: string): Promise<Socket> {
    this.#lastId += 1
    const id = this.#lastId
    return new Promise((resolve, reject) => {
      this.#waiting.set(id, ({ error }, socket) =>
        error === undefined && socket !== undefined ? resolve(socket) : reject(new Error(error)),
      )
      this.#dialer.send({ id, host, port, localAddress })
    })
  }

  /** For undici's `fetch` and `request`. Like a browser, it has six connections to a server. */
  browser(localAddress?: string): Agent {
    return new Agent({
      connections: 6,
      connect: ({ hostname, port }, done) =>
        void this.connect(hostname, Number(port), localAddress).then(
          (socket) => done(null, socket),
          (error: Error) => done(error, null),
        ),
    })
  }

  [Symbol.dispose](): void {
    this.#dialer.kill('SIGKILL')
  }
}

import { type ChildProcess, execFileSync, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import type { Socket } from 'node:net'
import { join } from 'node:path'
import { Agent } from 'undici'
import { temporaryFolder, watchProcess } from '../support/leftovers.ts'

/** For the option `skip`. */
export const needsNamespaces =
  spawnSync('unshare', ['--net', 'ip', 'link', 'add', 'type', 'veth']).status !== 0 &&
  'this needs root on Linux, and the commands unshare, nsenter and ip'

/** A network namespace, as a stand-in for a computer or a phone. It ends with its last process. */
export class Machine implements Disposable {
  readonly #dialer: ChildProcess
  #dialed: Promise<unknown> = Promise.resolve()

  private constructor(dialer: ChildProcess) {
    this.#dialer = dialer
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

  /**
   * A connection that begins here, at the address `localAddress`. They are handed over one by one, so they are also opened
   * one by one. Otherwise the server would wait in vain for the requests of the last ones.
   */
  connect(host: string, port: number, localAddress?: string): Promise<Socket> {
    const dialed = this.#dialed.then(async () => {
      this.#dialer.send({ host, port, localAddress })
      const [said, socket] = await once(this.#dialer, 'message')
      if (socket === undefined) throw new Error(said)
      return socket as Socket
    })
    this.#dialed = dialed.catch(() => undefined)
    return dialed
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

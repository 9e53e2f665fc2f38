import assert from 'node:assert/strict'
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { clusters } from '../../cli/clusters/clusters.ts'
import type { DoctorReport } from '../../cli/operator/doctor.ts'
import { askControl } from '../../cli/processes/control.ts'
import type { TlsSetup } from '../../cli/tls/tls-setup.ts'
import { faultService } from '../../common/faults/fault-injector.ts'
import { createLogger } from '../../common/process/logger.ts'
import { createClient } from '../../common/rpc/client.ts'
import { defaultFormatter } from '../../common/rpc/logging.ts'
import { eventually } from '../support/child.ts'
import { removeFolder, temporaryFolder, watchProcess } from '../support/leftovers.ts'
import { writeFreePortMap } from '../support/port-map.ts'
import { protectTest } from '../support/protected.ts'

const { PATH, NODE_COMPILE_CACHE } = process.env

export const MAIN = join(import.meta.dirname, '../../cli/main.js')

/** The environment in which a command is killed just before this change of a folder, counted from 1. */
export function killedAtStep(step: number): NodeJS.ProcessEnv {
  const preload = new URL('kill-at-step.js', import.meta.url)
  return { NODE_OPTIONS: `--import=${preload}`, KILL_AT_STEP: `${step}` }
}

export interface Outcome {
  readonly code: number | null
  readonly stdout: Buffer
  /** Standard output and standard error. */
  readonly text: string
}

/** The program `votelab` with a data folder and ports of its own. */
export class Installation implements AsyncDisposable {
  readonly folder = temporaryFolder('drill-')
  readonly data = join(this.folder, 'data')
  /** The commands, and what they and the nodes have printed. */
  readonly transcript: string[] = []
  /** Environment variables for all commands, and so for the nodes. */
  readonly settings: NodeJS.ProcessEnv = { LOG_LEVEL: 'warn' }
  readonly #starts: { readonly child: ChildProcess; readonly done: Promise<Outcome> }[] = []
  /** For a node whose lock file is deleted later. */
  readonly #processes = new Map<string, number>()
  #tls: TlsSetup | null = null

  static async create(): Promise<Installation> {
    const made = new Installation()
    await mkdir(made.data)
    await writeFreePortMap(made.data)
    return made
  }

  /** Makes certificates. The nodes use them from their next start, and `fetch` at once. */
  async protect(): Promise<void> {
    this.#tls = await protectTest(join(this.data, 'certificates'))
  }

  /** Sends a request to the HTTP port of a node. */
  fetch(node: string, path: string, init: RequestInit = {}): Promise<Response> {
    const token = this.#tls?.env('client')['API_TOKEN']
    const headers = { ...init.headers, ...(token ? { authorization: `Bearer ${token}` } : {}) }
    return fetch(this.url(node, path), { signal: AbortSignal.timeout(20_000), ...init, headers })
  }

  /** The address of a path at the HTTP port of a node. */
  url(node: string, path: string): string {
    const members = Object.values(clusters(this.data)).flatMap((each) => each.members)
    const scheme = this.#tls === null ? 'http' : 'https'
    return `${scheme}://127.0.0.1:${members.find(({ name }) => name === node)?.ports['HTTP']}${path}`
  }

  /** Begins `votelab WORD --data DATA …`. */
  spawn([word = '', ...more]: readonly string[], env: NodeJS.ProcessEnv = {}) {
    const data = more.includes('--data') ? [] : ['--data', this.data]
    const child = spawn(process.execPath, [MAIN, word, ...data, ...more], {
      cwd: this.folder,
      env: { PATH, NODE_COMPILE_CACHE, ...this.settings, ...env },
    })
    watchProcess(child, `votelab ${word}`, this.settings)
    child.stdin.on('error', () => undefined) // it may refuse before it has read all
    this.transcript.push(`\n$ votelab ${[word, ...more].join(' ')}\n`)
    const output: Buffer[] = []
    let text = ''
    child.stdout.on('data', (chunk: Buffer) => output.push(chunk))
    for (const stream of [child.stdout, child.stderr]) {
      stream.on('data', (chunk: Buffer) => {
        text += chunk
        this.transcript.push(String(chunk))
      })
    }
    const done = once(child, 'close').then(
      ([code]): Outcome => ({ code, text, stdout: Buffer.concat(output) }),
    )
    return { child, done }
  }

  async run(
    words: readonly string[],
    { input, env }: { input?: Buffer; env?: NodeJS.ProcessEnv } = {},
  ): Promise<Outcome> {
    const { child, done } = this.spawn(words, env)
    child.stdin.end(input)
    return done
  }

  /** Runs a command at a terminal, and types this line at its first question. It needs `script` of util-linux. */
  async answer(
    [word = '', ...more]: readonly string[],
    line: string,
    env: NodeJS.ProcessEnv = {},
    redirection = '',
  ): Promise<string> {
    const command = [process.execPath, MAIN, word, '--data', this.data, ...more].map(
      (each) => `'${each}'`,
    )
    const child = spawn(
      'script',
      ['--quiet', '--command', `${command.join(' ')} ${redirection}`, '/dev/null'],
      {
        env: { PATH, NODE_COMPILE_CACHE, ...env },
      },
    )
    let text = ''
    watchProcess(child).stdout.on('data', (chunk: Buffer) => {
      text += chunk
      if (/\[y\/N\] |to accept this loss: /.test(String(chunk))) child.stdin.write(`${line}\n`)
    })
    await once(child, 'close')
    return text
  }

  async succeed(...words: readonly string[]): Promise<string> {
    const { code, text } = await this.run(words)
    assert.equal(code, 0, text)
    return text
  }

  async doctor(...words: readonly string[]): Promise<DoctorReport> {
    const { code, stdout, text } = await this.run(['doctor', '--json', ...words])
    assert.match(String(stdout), /^\{/, text)
    const report: DoctorReport = JSON.parse(String(stdout))
    assert.equal(code, report.healthy ? 0 : 1)
    return report
  }

  /** Runs `start` in the background, and waits until it has tried to start every node. */
  async start(...words: readonly string[]): Promise<void> {
    const from = this.transcript.length
    this.#starts.push(this.spawn(['start', ...words]))
    const all = Object.entries(clusters(this.data))
    const named = all.filter(([name]) => words.includes(name))
    for (const [, { control }] of named.length > 0 ? named : all) {
      await eventually(
        'start has started every node',
        async (see) => {
          const nodes = see(await askControl(control, 'GET', '/nodes'))
          const said = this.transcript.slice(from).join('')
          return (
            nodes?.every(
              ({ name, state }) => state === 'running' || said.includes(`${name} is dead`),
            ) ?? false
          )
        },
        180_000,
      )
    }
  }

  /** Kills, pauses or starts nodes behind the back of the operator. A node that is in that state already is left alone. */
  async order(command: 'kill' | 'pause' | 'start', nodes: readonly string[]): Promise<void> {
    this.transcript.push(`\n# ${command} ${nodes.join(' ')}\n`)
    const orders = Object.values(clusters(this.data)).flatMap(({ control, members }) =>
      members
        .filter(({ name }) => nodes.includes(name))
        .map(({ name }) => askControl(control, 'POST', `/nodes/${name}/${command}`)),
    )
    await Promise.allSettled(orders)
  }

  /** Partitions each of `cutOff` from the rest of this cluster, at both ends of each link, and heals all other links. */
  async cutOff(cluster: readonly string[], cutOff: readonly string[]): Promise<void> {
    const members = Object.values(clusters(this.data)).flatMap((each) => each.members)
    const { log } = createLogger({ node: 'drill', level: 'silent', format: 'json' })
    const cuts = members
      .filter(({ name }) => cluster.includes(name))
      .map(async ({ name, ports }) => {
        const others = cluster.filter((other) => other !== name)
        // The operator calls the participants in the name of the coordinator, so that one is cut off only at its own end.
        const isCut = (other: string) => cutOff.includes(other) && other !== 'http-node1'
        const from = others.filter((other) => cutOff.includes(name) || isCut(other))
        if (ports['HTTP'] !== undefined) {
          const path = `/nodes/${name}/cut?from=${from.join()}`.replaceAll('raft-node', '')
          return void (await (await this.fetch(name, path, { method: 'POST' })).text())
        }
        const options = { log, node: 'drill', peer: name, formatter: defaultFormatter }
        const client = createClient(faultService, `127.0.0.1:${ports['gRPC']}`, options)
        await client
          .unary('Cause', { kind: 'cut', nodes: from }, { deadlineMs: 5000 })
          .finally(() => client.close())
      })
    await Promise.allSettled(cuts) // some nodes may be down
  }

  /** The process id of a node, from its lock file. Null: it does not run. */
  async processOf(node: string): Promise<number | null> {
    const states = Object.values(clusters(this.data)).map(({ control }) =>
      askControl(control, 'GET', '/nodes'),
    )
    const status = (await Promise.all(states)).flat().find((each) => each?.name === node)
    if (!status || status.state === 'dead') return null
    const owner = await readFile(join(this.data, node, 'LOCK'), 'utf8').catch(() => '')
    const pid = Number(/\(process (\d+)\)/.exec(owner)?.[1]) || this.#processes.get(node)
    if (pid !== undefined) this.#processes.set(node, pid)
    return pid ?? null
  }

  async stop(): Promise<void> {
    for (const { child, done } of this.#starts.splice(0)) {
      child.kill('SIGTERM')
      await done
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop()
    removeFolder(this.folder)
  }
}

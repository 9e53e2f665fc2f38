import assert from 'node:assert/strict'
import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { readPortMap } from '../../cli/clusters/port-map.ts'
import { whenPortsAreFree } from '../compose/engine.ts'
import { eventually } from '../support/child.ts'
import { watchProcess } from '../support/leftovers.ts'

export const ROOT = join(import.meta.dirname, '../../..')
const BUILD_MS = 7 * 60_000
/** The names of the two folders, and so of their Compose projects. A reader's own have other names. */
export const [OWN, CLONE] = ['own-rules-test', 'broken-rules-test']
export const SECTIONS = readFileSync(join(ROOT, 'docs/BREAK-A-RULE.md'), 'utf8')
  .replaceAll('broken-rules', CLONE)
  .split(/^## /m)
const { NODE_TEST_CONTEXT, COMPOSE_PROJECT_NAME, ...env } = process.env

export type Way = 'with Docker' | 'without Docker'

/** Two terminals: the first runs the clusters, and the second the commands. */
export class Reader {
  /** What both have shown since the last command began. */
  screen = ''
  #interrupt = async (): Promise<void> => undefined
  readonly way: Way
  folder: string

  constructor(way: Way, folder: string) {
    this.way = way
    this.folder = folder
  }

  /** The blocks of the section whose title begins so, without those for the other way. */
  blocks(title: string): { language: string; text: string }[] {
    const section = SECTIONS.find((each) => each.startsWith(title)) ?? assert.fail(title)
    return [...section.matchAll(/^```(\w+)\n(.*?)\n```$/gms)]
      .map(([, language = '', text = '']) => ({ language, text }))
      .filter(({ text }) => !text.startsWith('#') || text.startsWith(`# ${this.way}\n`))
  }

  commands(title: string): string {
    return this.blocks(title)[0]?.text ?? assert.fail(title)
  }

  async run(commands: string): Promise<string> {
    const portFor = readPortMap(join(this.folder, 'data'))
    const moved = commands
      .replace(/(?<=localhost:)\d+/g, (port) => `${portFor(Number(port))}`)
      .replaceAll(' exec ', ' exec -T ') // a test has no terminal
    const options = { cwd: this.folder, env: { ...env, no_proxy: 'localhost' }, timeout: BUILD_MS }
    const running = promisify(execFile)('sh', ['-ec', moved], options)
    watchProcess(running.child).stdin?.end()
    return (await running).stdout
  }

  start(commands: string): Promise<void> {
    return whenPortsAreFree(() => this.#start(commands))
  }

  async #start(commands: string): Promise<void> {
    const child = watchProcess(
      spawn('sh', ['-ec', commands], { cwd: this.folder, env, detached: true }),
    )
    const closed = once(child, 'close')
    const group = -(child.pid ?? assert.fail('no shell'))
    const pressCtrlC = () => child.exitCode ?? child.signalCode ?? process.kill(group, 'SIGINT')
    process.prependOnceListener('exit', pressCtrlC)
    this.#interrupt = async () => {
      pressCtrlC()
      await closed
    }
    this.screen = ''
    for (const stream of [child.stdout, child.stderr]) {
      stream.setEncoding('utf8').on('data', (chunk) => (this.screen += chunk))
    }
    const hasStarted = () => /Won election/.test(this.screen) || child.exitCode !== null
    await eventually('the clusters are built and started', hasStarted, BUILD_MS)
    assert.equal(child.exitCode, null, this.screen.slice(-2000))
    const probes = 'curl -f --fail-early localhost:5001/readyz'.concat(
      ...[1, 2, 3, 4, 5].map((id) => ` localhost:1808${id}/readyz`),
    )
    const isReady = () => this.run(probes).then(Boolean, () => false)
    await eventually('all nodes serve', async () => this.hasTwoWinners() || (await isReady()))
  }

  hasTwoWinners(): boolean {
    const terms = this.screen.match(/became LEADER for term \d+/g) ?? []
    return new Set(terms).size < terms.length
  }

  stop(): Promise<void> {
    return this.#interrupt()
  }

  async undo(): Promise<void> {
    await this.stop()
    await this.run(this.commands('Undo it'))
  }

  /** The ids in the queue of one node, whatever the others have. */
  async songs(node: number): Promise<string[]> {
    const answer = await this.call(node, `GetQueue -d {} -H x-consistency:stale`)
    return JSON.parse(answer).queue.map(({ id }: { id: string }) => id)
  }

  call(node: number, words: string): Promise<string> {
    return this.run(
      `curl -f -H content-type:application/json localhost:1808${node}/api/queue/${words}`,
    )
  }

  hasSongs(node: number, ...ids: string[]): Promise<unknown> {
    return eventually(
      `node ${node} has [${ids}]`,
      async (see) => `${see(await this.songs(node))}` === `${ids}`,
    )
  }

  /** Waits until so many nodes have stopped because of a lost write. */
  haveStopped(count: number): Promise<unknown> {
    const stopped = () =>
      this.screen.match(/(FATAL|ERROR).*it includes the lost writes/g)?.length ?? 0
    return eventually(`${count} nodes stop`, () => stopped() >= count)
  }
}

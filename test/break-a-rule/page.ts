// Follows docs/BREAK-A-RULE.md as a reader does, with its edits, in a copy of the project that has a song and a picture.
// PACE_MS=15000 takes that long to read before each block.
import assert from 'node:assert/strict'
import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { cpSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { TestContext } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { promisify } from 'node:util'
import { readPortMap } from '../../cli/clusters/port-map.ts'
import { eventually } from '../child.ts'
import { temporaryFolder, watchProcess } from '../leftovers.ts'
import { copyOfSources, edit } from '../working-copy.ts'

const ROOT = join(import.meta.dirname, '../../..')
const PACE_MS = Number(process.env['PACE_MS'] ?? 0)
const BUILD_MS = 7 * 60_000
/** The names of the two folders, and so of their Compose projects. A reader's own have other names. */
const [OWN, CLONE] = ['own-rules-test', 'broken-rules-test']
const SECTIONS = readFileSync(join(ROOT, 'docs/BREAK-A-RULE.md'), 'utf8')
  .replaceAll('broken-rules', CLONE)
  .split(/^## /m)
const { NODE_TEST_CONTEXT, COMPOSE_PROJECT_NAME, ...env } = process.env

type Way = 'with Docker' | 'without Docker'

/** Two terminals: the first runs the clusters, and the second the commands. */
class Reader {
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

  async start(commands: string): Promise<void> {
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
    assert.equal(child.exitCode, null, this.screen)
    const probes = 'curl -f --fail-early localhost:5001/readyz'.concat(
      ...[1, 2, 3, 4, 5].map((id) => ` localhost:1808${id}/readyz`),
    )
    await eventually('all nodes serve', () => this.run(probes).then(Boolean, () => false))
  }

  stop(): Promise<void> {
    return this.#interrupt()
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

/** What the page says in prose: for each experiment, what holds after each block of lines. */
const CLAIMS: Record<string, ((reader: Reader) => Promise<unknown>)[]> = {
  '1. Some votes suffice': [
    async (reader) => {
      const trace = await reader.run(`curl 'localhost:5001/trace?of=transaction'`)
      assert.match(trace, /there is no yes vote on the disk there/)
    },
  ],
  '2. Two of five are a majority': [
    async (reader) => {
      await reader.hasSongs(1, 'left')
      await reader.hasSongs(3, 'right')
      assert.equal(JSON.parse(await reader.run('curl localhost:18081/status')).role, 'leader')
    },
    async (reader) => {
      await reader.haveStopped(2)
      await reader.hasSongs(3, 'right')
      if (reader.way === 'with Docker') return
      const advice = await reader.run('npm run doctor || true')
      assert.match(
        advice.replace(/\s+/g, ' '),
        /Acknowledged writes are lost: .* The usual cause is/,
      )
    },
  ],
  '3. Voters ignore logs': [
    (reader) => Promise.all([2, 3, 4].map((node) => reader.hasSongs(node, 'lost'))),
    async (reader) => {
      await reader.haveStopped(3)
      await reader.hasSongs(5)
      if (reader.way === 'without Docker') return
      const read = () => reader.call(2, 'GetQueue -d {}').catch(String)
      await eventually('node 2 serves without the song', async (see) =>
        /"queue":\[\]/.test(see(await read())),
      )
    },
  ],
}

/** `prepare` gets each of the two folders before its first start. */
export async function followPage(
  context: TestContext,
  way: Way,
  prepare: (folder: string) => Promise<unknown>,
): Promise<void> {
  const own = copyOfSources(join(temporaryFolder('rules-'), OWN))
  const clone = join(own, '..', CLONE)
  for (const name of ['.dockerignore', '.env', '.gitignore', '.npmrc']) {
    cpSync(join(ROOT, name), join(own, name))
  }
  const reader = new Reader(way, own)
  context.after(() => reader.stop())
  await reader.run(
    'git init -q && git add . && git -c user.name=test -c user.email=test commit -qm test',
  )
  await prepare(own)
  await reader.start(way === 'with Docker' ? 'docker compose up --build' : 'npm start')
  await reader.run(`curl -fF 'file=@samples/demo.png;filename=mine.png' localhost:5001/upload`)
  await reader.call(1, `AddTrack -d '{"id":"mine","title":"Mine"}'`)
  if (way === 'with Docker') await reader.run('docker compose up --build -d raft-node6')
  await reader.stop()

  await reader.run(reader.commands('Make a second clone'))
  if (way === 'with Docker') assert.equal(await reader.run('docker ps -aqf name=raft-node6'), '')
  await prepare(clone)
  reader.folder = clone
  for (const title of Object.keys(CLAIMS)) {
    await context.test(title, () => experiment(reader, title))
    await reader.stop()
    await reader.run(reader.commands('Undo it'))
  }

  reader.folder = own
  await reader.start(`cd ../${CLONE}\n${reader.commands('The way back')}`)
  await reader.hasSongs(1, 'mine')
  const pictures = JSON.parse(await reader.run('curl localhost:5001/list'))
  assert.deepEqual(Object.keys(pictures), ['mine.png'])
}

async function experiment(reader: Reader, title: string): Promise<void> {
  const section = SECTIONS.find((each) => each.startsWith(title)) ?? ''
  const [, path = '', before = '', after = '', quickTest = ''] =
    /In \[`(.*?)`.*?\n-(.*?)\n\+(.*?)\n.*`(npm test .*?)`/s.exec(section) ?? []
  edit(reader.folder, path, `${before}\n`, `${after}\n`)
  await reader.start(reader.commands('Run an experiment'))

  const claims = [...(CLAIMS[title] ?? [])]
  for (const { language, text } of reader.blocks(title)) {
    if (language === 'sh') {
      await sleep(PACE_MS)
      reader.screen = ''
      const printed = await reader.run(text)
      reader.screen += printed
    } else if (language === 'text') {
      for (const line of text.split('\n')) {
        const pattern = new RegExp(
          line.replace(/[.*+?^${}()|[\]\\]/g, '\\$&').replaceAll('…', '.+'),
        )
        await eventually(line, (see) => pattern.test(see(reader.screen)))
      }
      await claims.shift()?.(reader)
    }
  }
  assert.equal(claims.length, 0)
  if (reader.way === 'with Docker') return
  await reader.stop()
  await assert.rejects(reader.run(quickTest), { code: 1, stdout: /AssertionError/ })
}

// Follows docs/WALKTHROUGH.md as a reader does: runs each block of commands, and waits for the log lines below it.
// PACE_MS=15000 takes that long to read before each block. FIGURES=DIR keeps the figures.
import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { TestContext } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { kindOf, readLine } from '../../cli/terminal/node-line.ts'
import { eventually } from '../support/child.ts'
import { checkFigure } from './figures.ts'

export const ROOT = join(import.meta.dirname, '../../..')
const PACE_MS = Number(process.env['PACE_MS'] ?? 0)
/** The file into which a command saves a figure. */
const FIGURE = /(?<=> )[\w-]+\.svg$/gm

/** The clusters, as the reader runs them. */
export interface Reader {
  /** The comment of the blocks that are for this reader only. */
  readonly way: '# with Docker' | '# without Docker'
  /** Whether all nodes serve. A person is slower than a node that starts, so each section waits for this. */
  isReady(): Promise<boolean>
  /** Resolves with what they print. Rejects if a command fails. */
  run(commands: string): Promise<string>
  /** The lines of each node so far. */
  logs(): Promise<ReadonlyMap<string, readonly string[]>>
}

/** Follows the README, and then the page twice. Each section is a test of its own. After a failure the later ones are left out. */
export async function followPage(context: TestContext, reader: Reader): Promise<void> {
  const page = readFileSync(join(ROOT, 'docs/WALKTHROUGH.md'), 'utf8')
  const [aboutLogs = '', ...sections] = page
    .split(/^## /m)
    .filter((section) => section.includes('```'))
  assert.equal(
    sections.length,
    10,
    'a delete, a song, five cases, an abort, a doubt and the way back',
  )
  const temporary = mkdtempSync(join(tmpdir(), 'figures-'))
  context.after(() => rmSync(temporary, { recursive: true }))
  await followReadme(reader)
  let hasFailed = false
  for (const pass of ['first', 'second']) {
    const folder = join(process.env['FIGURES'] ?? temporary, pass)
    mkdirSync(folder, { recursive: true })
    for (const section of sections) {
      const title = `${section.slice(0, section.indexOf('\n'))}, the ${pass} time`
      await context.test(
        title,
        { skip: hasFailed && 'an earlier section has failed' },
        async () => {
          hasFailed = true
          await followSection(section, reader, folder)
          await checkCaseLog(aboutLogs, section, reader, join(folder, 'case.log'))
          hasFailed = false
        },
      )
    }
  }
}

async function followReadme({ way, isReady, run }: Reader): Promise<void> {
  const readme = readFileSync(join(ROOT, 'README.md'), 'utf8')
  const [commands = ''] = /^curl .*?(?=\n```)/ms.exec(readme) ?? []
  const [inContainer = '', withNpm = ''] =
    readme.match(/(?<=`)[^`\n]*diagram[ -]+transaction(?=`)/g) ?? []
  const local = commands.replace(/docker .* music-queue/, 'npm run --silent client --')
  await eventually('all nodes serve', isReady)
  const printed = await run(
    way === '# with Docker' ? `${commands}\n${inContainer}` : `${local}\n${withNpm}`,
  )
  assert.match(printed, /COMMITTED.*Queued.*delete demo.png, committed/s)

  const [, show = '', quoted = ''] =
    /^(docker logs .*?)\n```\n```text\n(.*?)\n```/ms.exec(readme) ?? assert.fail('no log lines')
  const inFiles = show.replace(/docker logs ([\w$-]+)/g, 'cat data/logs/$1.log')
  // Chance picks the first leader.
  for (const line of quoted.replace(/Node \d/g, 'Node N').split('\n')) {
    await eventually(line, async (see) => {
      const lines = see(await run(way === '# with Docker' ? show : inFiles)).split('\n')
      return lines.some((each) => patternOf(line).test(each))
    })
  }
}

async function followSection(section: string, reader: Reader, folder: string): Promise<void> {
  await eventually('all nodes serve', reader.isReady)
  let before = await reader.logs()
  let figures: readonly string[] = []
  for (const [, language, block = ''] of section.matchAll(/^```(sh|text)\n(.*?)\n```$/gms)) {
    if (language === 'text') await findLines(block.split('\n'), reader, before)
    else if (!block.startsWith('#') || block.startsWith(`${reader.way}\n`)) {
      await sleep(PACE_MS)
      figures = block.match(FIGURE) ?? []
      if (figures.length > 0) await eventually('all nodes serve', reader.isReady)
      before = await reader.logs()
      const printed = await reader.run(block.replace(FIGURE, (name) => `'${join(folder, name)}'`))
      assert.doesNotMatch(printed, /already queued/i)
      for (const name of figures) checkFigure(join(folder, name), reader.way === '# without Docker')
    }
  }
  assert.ok(figures.length > 0 || section.startsWith('Back'), 'a case ends with its figure')
}

/** The page's command for the lines of a case keeps all that the section quotes, and nothing that the terminal hides. */
async function checkCaseLog(
  aboutLogs: string,
  section: string,
  reader: Reader,
  file: string,
): Promise<void> {
  const [command] =
    new RegExp(`${reader.way}\n.*? > (?=case.log)`, 's').exec(aboutLogs) ?? assert.fail()
  await reader.run(`${command}'${file}'`)
  const lines = readFileSync(file, 'utf8').split('\n')
  const quoted =
    section
      .match(/(?<=^```text\n).*?(?=\n```$)/gms)
      ?.join('\n')
      .split('\n') ?? []
  for (const line of quoted.filter((each) => !each.endsWith('heartbeat'))) {
    const pattern = patternOf(line)
    assert.ok(
      lines.some((each) => pattern.test(each)),
      `case.log lacks: ${line}`,
    )
  }
  const logged = lines.flatMap((line) => readLine(line) ?? [])
  assert.equal(
    logged.find((line) => !['story', 'read'].includes(kindOf(line))),
    undefined,
  )
}

async function findLines(
  wanted: readonly string[],
  reader: Reader,
  before: ReadonlyMap<string, readonly string[]>,
): Promise<void> {
  let lines: readonly string[] = []
  const missing = () => wanted.filter((line) => !lines.some((each) => patternOf(line).test(each)))
  await eventually('the lines of the page', async (see) => {
    const logs = [...see(await reader.logs())]
    lines = logs.flatMap(([node, all]) => all.slice(before.get(node)?.length ?? 0))
    return missing().length === 0
  }).catch((error) => {
    const story = lines.filter((line) => !/heartbeat$|RPC Position/.test(line)).slice(-80)
    assert.fail(`${error}\nMissing:\n${missing().join('\n')}\nLogged:\n${story.join('\n')}`)
  })
}

/** What the page says will differ can be anything of its kind. The rest must be there word for word. */
function patternOf(line: string): RegExp {
  const pattern = line
    .replace(/[.*+?^${}()|[\]\\]/g, '\\$&')
    .replace(/(?<=term[ =]|commit |-> |log\\\[)\d+/g, '\\d+')
    .replace(/\\\.\\\.\d+/, '(\\.\\.\\d+)?')
    .replace(/stored on .*/, 'stored on \\d(, \\d)+ and \\d')
    .replace(/\b[\da-f]{8}\b/, '[\\da-f-]{36}')
    .replaceAll('Node N', 'Node \\d')
    .replace('…', '.+')
  return new RegExp(`^(\\S+Z [A-Z]+ +)?${pattern}$`)
}

// Follows docs/WALKTHROUGH.md as a reader does: runs each block of commands, and waits for the log lines below it.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { TestContext } from 'node:test'
import { eventually } from '../child.ts'

export const ROOT = join(import.meta.dirname, '../../..')

/** The clusters, as the reader runs them. */
export interface Reader {
  /** The comment of the blocks that are for this reader only. */
  readonly way: '# with Docker' | '# without Docker'
  /** Whether all nodes serve. A person is slower than a node that starts, so each section waits for this. */
  isReady(): Promise<boolean>
  /** Rejects if a command fails. */
  run(commands: string): Promise<unknown>
  /** The lines of each node so far. */
  logs(): Promise<ReadonlyMap<string, readonly string[]>>
}

/** Each section of the page is a test of its own. After a failure the later ones are left out. */
export async function followPage(context: TestContext, reader: Reader): Promise<void> {
  const page = readFileSync(join(ROOT, 'docs/WALKTHROUGH.md'), 'utf8')
  const sections = page.split(/^## /m).filter((section) => section.includes('```'))
  assert.equal(sections.length, 9, 'a delete, a song, five cases, an abort and a doubt')
  let hasFailed = false
  for (const section of sections) {
    await context.test(section.slice(0, section.indexOf('\n')), { skip: hasFailed }, async () => {
      hasFailed = true
      await followSection(section, reader)
      hasFailed = false
    })
  }
}

async function followSection(section: string, reader: Reader): Promise<void> {
  await eventually('all nodes serve', reader.isReady)
  let before = await reader.logs()
  let commands = 0
  for (const [, language, block = ''] of section.matchAll(/^```(sh|text)\n(.*?)\n```$/gms)) {
    if (language === 'text') await findLines(block.split('\n'), reader, before)
    else if (!block.startsWith('#') || block.startsWith(`${reader.way}\n`)) {
      before = await reader.logs()
      await reader.run(block)
      commands += 1
    }
  }
  assert.ok(commands > 0, `it has no commands ${reader.way.slice(2)}`)
}

async function findLines(
  wanted: readonly string[],
  reader: Reader,
  before: ReadonlyMap<string, readonly string[]>,
): Promise<void> {
  let lines: readonly string[] = []
  const missing = () => wanted.filter((line) => !lines.some((each) => patternOf(line).test(each)))
  await eventually('the lines of the page', async () => {
    const logs = [...(await reader.logs())]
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

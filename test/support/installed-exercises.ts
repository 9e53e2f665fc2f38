import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { OrdinaryUser } from './ordinary-user.ts'

const SOLUTIONS = join(import.meta.dirname, '../../../exercises/test/solutions')

/** The package at `root` checks a TypeScript file without any compiler, and gives no solution away. */
export async function tryExercises(user: OrdinaryUser, root: string): Promise<void> {
  await user.run('votelab', 'exercise', 'raft', '--new', 'mine.ts')
  const verdict = await user.run('votelab', 'exercise', 'raft', 'mine.ts').catch(String)
  assert.match(verdict, /ended with 1:\nFAILED.*\n {2}votelab exercise raft mine.ts --replay /s)
  assert(existsSync(new URL(/file:\S+/.exec(verdict)?.[0] ?? '')), 'the link leads to the lab')
  const graded = await user
    .run('votelab', 'exercise', 'raft', 'mine.ts', 'mine.ts', '--part', 'elections', '--json')
    .catch(String)
  const line =
    /^\{"file":"mine.ts","verdict":"failed".*"votelab exercise raft mine.ts --part elections --replay /gm
  assert.equal(graded.match(line)?.length, 2, graded)
  assert.deepEqual(await readdir(join(root, 'exercises')), ['starters'])
  assert(!existsSync(join(root, 'dist/exercises/test')))
  await assertHasNoSolution(root)
  assert.match(await readFile(join(root, 'dist/THIRD-PARTY-LICENSES.txt'), 'utf8'), /== sucrase /)
}

/** A solution could also come along inside a bundle or a source map, so each file is searched for a long line of each. */
async function assertHasNoSolution(root: string): Promise<void> {
  const lines = new Map<string, string>()
  for (const name of await readdir(SOLUTIONS)) {
    const source = await readFile(join(SOLUTIONS, name), 'utf8')
    // A string literal would write quotation marks and backslashes differently.
    const pieces = source.split(/[\n'"`\\]/).sort((a, b) => b.length - a.length)
    lines.set(name, pieces[0] ?? '')
  }
  for (const entry of await readdir(root, { recursive: true, withFileTypes: true })) {
    if (!entry.isFile()) continue
    const path = join(entry.parentPath, entry.name)
    const content = await readFile(path)
    for (const [name, line] of lines) assert(!content.includes(line), `${path} gives ${name} away`)
  }
}

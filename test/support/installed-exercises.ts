import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { OrdinaryUser } from './ordinary-user.ts'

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
  assert.match(await readFile(join(root, 'dist/THIRD-PARTY-LICENSES.txt'), 'utf8'), /== sucrase /)
}

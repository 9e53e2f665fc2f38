import assert from 'node:assert/strict'
import { chownSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { temporaryFolder } from '../support/leftovers.ts'
import { Compose } from './engine.ts'

const PAGE = join(import.meta.dirname, '../../../docs/EXERCISES.md')

test('with no cluster, the Docker command of EXERCISES.md writes, checks and replays a file, and its files belong to the user', async (context) => {
  const compose = await Compose.prepare('', 'exercise-test', [])
  context.after(() => compose.down())
  await compose.run(['build', 'raft-node1'])
  const folder = temporaryFolder('my exercise-')
  // In place of root, a user whom the image does not know.
  const user = process.getuid?.() || 4321
  chownSync(folder, user, -1)
  const [prefix] =
    /docker compose run .*(?= votelab exercise)/.exec(readFileSync(PAGE, 'utf8')) ?? assert.fail()
  const own = prefix.replace('$PWD', folder).replace('$(id -u)', `${user}`)
  const run = (words: string) => compose.shell(`${own} ${words} < /dev/null; echo "exit $?"`)
  for (const protocol of ['raft', '2pc']) {
    const command = `votelab exercise ${protocol} ${protocol}.ts`
    assert.match(await run(`${command} --new`), /^Wrote .*exit 0$/ms)
    const verdict = await run(`${command} --svg ${protocol}.svg`)
    assert.match(verdict, /exit 1$/)
    const [replay] = /votelab exercise .* --replay \S+/.exec(verdict) ?? assert.fail(verdict)
    assert.match(await run(replay), /Legend.*exit 1$/s)
    for (const type of ['ts', 'svg'])
      assert.equal(statSync(join(folder, `${protocol}.${type}`)).uid, user)
  }
  const graded = await run('votelab exercise raft raft.ts 2pc.ts --part elections --json')
  assert.match(
    graded,
    /^\{"file":"raft.ts","verdict":"failed".*\n\{"file":"2pc.ts","verdict":"error".*\nexit 2$/m,
  )
  const [replay] =
    /votelab exercise raft raft.ts --part elections --replay [^"]+/.exec(graded) ??
    assert.fail(graded)
  assert.match(await run(replay), /Legend.*exit 1$/s)
})

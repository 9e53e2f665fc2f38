import assert from 'node:assert/strict'
import { exec } from 'node:child_process'
import { mkdir, readdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import { quoted } from '../../common/quoted.ts'
import { writeFreePortMap } from '../support/port-map.ts'
import { freePort } from '../support/ports.ts'
import { Installation, MAIN } from './installation.ts'
import { write } from './users.ts'

let at: Installation

before(async () => {
  at = await Installation.create()
  await at.start()
  await write(at, 'raft', 'one')
  await at.succeed('backup', 'music.gz', '--cluster', 'raft')
  await at.order('kill', ['raft-node2'])
  await writeFile(join(at.data, 'raft-node2/current'), 'garbage')
  await writeFile(join(at.folder, 'songs.csv'), 'title,artist\nBlue,Me')
  await mkdir(join(at.folder, 'empty'))
  await writeFreePortMap(join(at.folder, 'empty'))
  const scripts = Object.fromEntries(
    ['reset', 'restore', 'repair', 'client'].map((word) => [word, `node ${quoted(MAIN)} ${word}`]),
  )
  await writeFile(join(at.folder, 'package.json'), JSON.stringify({ name: 'votelab', scripts }))
})
after(() => at[Symbol.asyncDispose]())

function paste(command: string): Promise<string> {
  const { PATH } = process.env
  const env = { PATH, HOME: at.folder, npm_config_update_notifier: 'false' }
  return new Promise((resolve) => {
    exec(command, { cwd: at.folder, env }, (_error, stdout, stderr) => resolve(stdout + stderr))
  })
}

const LISTED = /line 2: Blue \/ Me \/ 0:00\n$/

for (const [typed, answer] of [
  ['reset --cluster raft --dry-run -- --data data', /Nothing was changed. A reset would delete/],
  ['restore music.gz --data=empty --dry-run', /Nothing was changed. The disks can take/],
  ['repair 2 --data=data --i-understand --dry-run', /The repair of .*Nothing was changed\.\n/s],
  ['client load songs.csv --data=data --dry-run', LISTED],
  ['client --dry-run -- --data data load songs.csv', LISTED],
] as const) {
  test(`the corrected form of "npm run ${typed}" is a dry run too`, async () => {
    for (const spelling of ['--dry-run', '--dryrun']) {
      const refusal = await paste(`npm run ${typed.replace('--dry-run', spelling)}`)
      // Without --data, a command would aim at the data of this checkout.
      const advice = /Write -- first: (.* --data .*)/.exec(refusal)?.[1] ?? assert.fail(refusal)
      assert.match(advice, / --dry-run\b/)
      assert.match(await paste(advice), answer)
    }
  })
}

test('a --dry-run that npm has taken is obeyed, and none is added to a command that had none', async () => {
  assert.match(await paste('npm run reset --dryrun -- --data data'), /A reset would delete/)
  assert.match(await paste('npm run reset --data=data'), /run reset -- --data data$/m)
  assert.ok((await readdir(at.data)).includes('raft-node1'))
})

for (const STARTED_BY of ['compose', 'swarm']) {
  test(`${STARTED_BY}: the advice for another container, and for a file outside, keeps --dry-run`, async () => {
    const PEERS = `1=127.0.0.1:${await freePort()},2=127.0.0.1:${await freePort()}`
    const PORT = `${await freePort()}`
    const env = { STARTED_BY, NODE_ID: '1', PEERS, PORT, DATA_DIR: at.folder }
    for (const [words, advice] of [
      [['repair', '2'], /\$ [^&]* votelab repair raft-node2( --yes)? --dry-run\n$/],
      [['restore', 'outside.tar'], /: restore --dry-run < FILE\n$/],
    ] as const) {
      const { text } = await at.run([...words, '--dry-run'], { env })
      assert.match(text, advice)
      assert.equal((await at.run(words, { env })).text, text.replace(' --dry-run', ''))
    }
  })
}

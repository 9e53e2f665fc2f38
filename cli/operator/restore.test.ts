import assert from 'node:assert/strict'
import { mkdir, readdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import { gzipSync } from 'node:zlib'
import { backupOf, oldDisk } from '../../music-raft/operator/test/disks.ts'
import { Installation } from '../../test/drill/installation.ts'
import { filesBelow } from '../../test/support/files-below.ts'
import { freePort } from '../../test/support/ports.ts'

const MUSIC = gzipSync(backupOf(20_000))
const HALF = MUSIC.subarray(0, MUSIC.length >> 1)
const NO_PICTURES = gzipSync(Buffer.alloc(1024))
const DELETES = /down --volumes|erase|reset/

let at: Installation
let disk: string
/** The environment of each way to run raft-node1, whose disk holds data. */
const settings: Record<string, NodeJS.ProcessEnv> = { 'without Docker': {} }

before(async () => {
  at = await Installation.create()
  disk = join(at.data, 'raft-node1')
  await mkdir(disk)
  await oldDisk(disk)
  const [PORT, peer] = [`${await freePort()}`, await freePort()]
  const node = { NODE_ID: '1', PEERS: `1=127.0.0.1:${peer}`, PORT, DATA_DIR: disk }
  settings['under Compose'] = { ...node, STARTED_BY: 'compose' }
  settings['in a swarm'] = { ...node, STARTED_BY: 'swarm' }
})
after(() => at[Symbol.asyncDispose]())

/** Asserts that it changes no file. */
async function restore(where: string, input: Buffer, ...words: string[]) {
  const files = filesBelow(at.data)
  const outcome = await at.run(['restore', ...words], { input, env: { ...settings[where] } })
  assert.deepEqual(filesBelow(at.data), files)
  return outcome
}

for (const where of ['without Docker', 'under Compose', 'in a swarm']) {
  test(`${where}, restore offers to delete the data only after it has read a whole backup from a pipe`, async () => {
    const cut = await restore(where, HALF, '-')
    assert.equal(cut.code, 1)
    assert.match(cut.text, /damaged or cut off/)
    assert.doesNotMatch(cut.text, DELETES)
    const whole = await restore(where, MUSIC, '-')
    assert.equal(whole.code, 1)
    assert.match(whole.text, DELETES)
  })
}

test('restore --check says what a backup holds, although the disks hold data', async () => {
  await writeFile(join(at.folder, 'music.gz'), MUSIC)
  for (const [where, ...file] of [['without Docker', 'music.gz'], ['under Compose']] as const) {
    const { code, text } = await restore(where, MUSIC, '--check', ...file)
    assert.equal(code, 0, text)
    assert.match(text, /The backup can be restored, and holds .*20,?000/)
  }
  assert(!(await readdir(at.data)).includes('raft-node2'))
})

for (const [what, input, why] of [
  ['half a backup', HALF, /damaged or cut off/],
  ['another gzipped file', gzipSync('{"recording":1}'), /is no backup/],
  ['an empty file', Buffer.alloc(0), /is empty/],
  ['a backup of the other cluster', NO_PICTURES, /of the pictures, not of the music/],
] as const) {
  test(`restore --check says why ${what} cannot be restored`, async () => {
    const { code, text } = await restore('under Compose', input, '--check')
    assert.equal(code, 1)
    assert.match(text, why)
    assert.doesNotMatch(text, DELETES)
  })
}

test('restore --check is refused together with --dry-run, also if npm has taken that option', async () => {
  for (const [words, env] of [
    [['--dry-run'], {}],
    [[], { npm_config_dry_run: 'true' }],
  ] as const) {
    const { code, text } = await at.run(['restore', '-', '--check', ...words], {
      input: MUSIC,
      env,
    })
    assert.equal(code, 2)
    assert.match(text, /'--check' cannot be used with option '--dry-run'/)
  }
})

test('in a container, the advice for a missing file is a check too', async () => {
  const { text } = await restore('under Compose', MUSIC, '--check', 'missing.gz')
  assert.match(text, /: restore --check < FILE$/m)
})

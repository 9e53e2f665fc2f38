import assert from 'node:assert/strict'
import { execFileSync, spawn } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { closeSync, existsSync, openSync } from 'node:fs'
import { cp, mkdir, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { after, before, test } from 'node:test'
import { NO_VOTE_TIMEOUT } from '../../picture-2pc/test/cluster.ts'
import { eventually } from '../support/child.ts'
import { mountDisk, whyNoDisks } from '../support/disk-mount.ts'
import { needsShell } from '../support/needs.ts'
import { Installation, MAIN } from './installation.ts'
import { missing, write } from './users.ts'

// These tests share one installation.
let at: Installation
const skip = (await whyNoDisks()) ?? false
const LARGE_BYTES = 5_000_000
const file = (name: string) => join(at.folder, name)
const partials = async () => (await readdir(at.folder)).filter((name) => /\.partial-/.test(name))

async function upload(name: string, bytes: Buffer, query = ''): Promise<void> {
  const body = new FormData()
  body.set('file', new Blob([bytes]), name)
  assert.ok((await at.fetch('http-node1', `/upload${query}`, { method: 'POST', body })).ok)
}

/** Runs `backup … > path`. */
async function redirected(path: string, ...words: readonly string[]) {
  const output = openSync(path, 'a')
  const child = spawn(process.execPath, [MAIN, 'backup', '-', '--data', at.data, ...words], {
    stdio: ['ignore', output, 'pipe'],
  })
  closeSync(output)
  assert(child.stderr)
  const [said, [code]] = await Promise.all([text(child.stderr), once(child, 'close')])
  return { code, text: said }
}

/** Runs `backup -` in a shell, followed by these words and redirections. Resolves with the exit code. */
async function inShell(rest: string): Promise<number> {
  const words = [process.execPath, MAIN, 'backup', '-', '--data', at.data]
  const child = spawn('sh', ['-c', `"$@" ${rest}`, 'sh', ...words], {
    cwd: at.folder,
    stdio: 'ignore',
  })
  const [code] = await once(child, 'close')
  return code
}

/** A backup that has begun its file, and waits for the paused coordinator. */
async function waiting(name: string) {
  const begun = (await partials()).length
  const backup = at.spawn(['backup', name])
  await eventually('the backup has begun', async (see) => see(await partials()).length > begun)
  return backup
}

before(async () => {
  at = await Installation.create()
  Object.assign(at.settings, NO_VOTE_TIMEOUT)
  await at.start()
  for (const cluster of ['2pc', 'raft'] as const) await write(at, cluster, 'one')
  await upload('large', randomBytes(LARGE_BYTES))
})
after(() => at[Symbol.asyncDispose]())

test('a backup file with npm’s console output in front of it can be restored into another folder while the clusters run', async () => {
  await writeFile(file('bannered'), '\n> votelab@1.0.0 backup\n> node cli/program.mjs backup -\n\n')
  assert.match((await redirected(file('bannered'))).text, /was sent\. It holds/)
  const practice = file('practice')
  await mkdir(practice)
  await cp(join(at.data, 'ports.json'), join(practice, 'ports.json'))
  const restore = (...more: string[]) =>
    at.succeed('restore', 'bannered', '--data', practice, ...more)
  assert.match(await restore('--dry-run'), /can take the backup, which holds 2 pictures/)
  assert.match(await restore(), /restored 2 pictures.*restored 1 queued.*use the same ports/s)
  assert.deepEqual(await missing(at, 'raft', ['one']), [])
})

for (const [index, [words, restored]] of (
  [
    ['', /restored 2 pictures.*restored 1 queued/s],
    ['--cluster 2pc', /restored 2 pictures/],
    ['--cluster raft', /restored 1 queued/],
  ] as const
).entries()) {
  test(`"backup - ${words}" can be restored if standard error goes to the same file or pipe`, {
    skip: needsShell,
  }, async () => {
    for (const [way, redirection] of ['> mixed 2>&1', '2>&1 | cat > mixed'].entries()) {
      assert.equal(await inShell(`${words} ${redirection}`), 0)
      // A tar file can be restored with text after its end.
      assert.doesNotMatch(await readFile(file('mixed'), 'latin1'), /was sent|restore --check/)
      const practice = file(`mixed-${index}-${way}`)
      await mkdir(practice)
      await cp(join(at.data, 'ports.json'), join(practice, 'ports.json'))
      assert.match(await at.succeed('restore', 'mixed', '--data', practice), restored)
    }
  })

  test(`"backup - ${words}" tells a separate standard error that only restore --check can verify the file`, {
    skip: needsShell,
  }, async () => {
    for (const redirection of ['> apart 2> said', '2>&1 > apart | cat > said']) {
      assert.equal(await inShell(`${words} ${redirection}`), 0)
      assert.match(
        await readFile(file('said'), 'utf8'),
        /was sent\. It holds .*\nNow verify the saved file with restore --check/,
      )
    }
  })
}

test('a backup works with both outputs discarded, and one to a named file needs no further check', {
  skip: needsShell,
}, async () => {
  assert.equal(await inShell('> /dev/null 2>&1'), 0)
  assert.doesNotMatch(await at.succeed('backup', 'named.tar'), /restore --check/)
})

test('a backup needs no disk space beyond its own size, and on a full target disk reports lack of space, not a cluster fault', {
  skip,
}, async () => {
  await using disk = await mountDisk(6)
  const target = join(disk.path, 'both.tar')
  await at.succeed('backup', target)
  assert.equal(
    execFileSync('tar', ['tf', target], { encoding: 'utf8' }),
    'pictures.tar.gz\nmusic.gz\n',
  )
  const failures: { code: unknown; text: string }[] = [await at.run(['backup', `${target}2`])]
  assert.deepEqual(await readdir(disk.path), ['both.tar'])
  for (const words of [[], ['--cluster', '2pc']]) {
    failures.push(await redirected(`${target}3`, ...words))
    await rm(`${target}3`)
  }
  for (const { code, text } of failures) {
    assert.equal(code, 1)
    assert.match(text, /No backup was made\. There is no room for it/)
    assert.doesNotMatch(text, /doctor|ENOSPC|verified/)
  }
})

test('of two concurrent backups to one file only one succeeds, and leftovers of a killed backup are reported', async () => {
  await at.order('pause', ['http-node1'])
  const killed = await waiting('killed.tar')
  killed.child.kill('SIGKILL')
  await killed.done
  const both = [await waiting('same.tar'), await waiting('same.tar')]
  await at.order('start', ['http-node1'])
  const outcomes = await Promise.all(both.map(({ done }) => done))
  assert.deepEqual(outcomes.map(({ code }) => code).sort(), [0, 1])
  assert.match(
    outcomes.map(({ text }) => text).join(),
    /same\.tar exists, and a backup replaces no file/,
  )
  for (const { text } of outcomes) {
    assert.match(text, /was killed has left \S+killed\.tar\.partial-/)
    assert.doesNotMatch(text, /same\.tar\.partial-/)
  }
  assert.equal((await partials()).length, 1)
})

test('a backup taken while a participant is down succeeds, and warns that pictures stored only on that participant are missing', async () => {
  await upload('alone', Buffer.from('only here'), '?node=grpc-node3')
  await at.order('kill', ['grpc-node3'])
  const said = await at.succeed('backup', 'without-3.tar')
  assert.match(
    said,
    /holds 2 pictures.*Not in the backup: the pictures that are only on grpc-node3/s,
  )
  await at.order('start', ['grpc-node3'])
  await eventually('all are read', async (see) => {
    const { text } = see(await at.run(['backup', '-', '--cluster', '2pc']))
    return /holds 3 pictures/.test(text) && !/Not in the backup/.test(text)
  })
})

test('backup reports a picture that has no intact copy, and prints a command that backs up the rest', async () => {
  for (const name of await readdir(at.data, { recursive: true })) {
    const path = join(at.data, name)
    if ((await stat(path).catch(() => null))?.size !== LARGE_BYTES) continue
    await writeFile(path, (await readFile(path)).fill(0, 10, 20))
  }
  const refused = await at.run(['backup', 'rest.tar'])
  assert.equal(refused.code, 1)
  assert.match(
    refused.text,
    /would lack "large".*\n.*upload the right picture.*\n.*\n +\$ npm run backup -- --data \S+ rest\.tar --skip-damaged\n/,
  )
  assert.ok(!existsSync(file('rest.tar')))
  assert.match((await redirected(file('cut'), '--cluster', '2pc')).text, /"large".*--skip-damaged/s)
  assert.match((await at.run(['restore', 'cut', '--dry-run'])).text, /cut off|is empty/)
  if (!needsShell) {
    assert.equal(await inShell('> failed 2>&1'), 1)
    assert.match(await readFile(file('failed'), 'utf8'), /No backup was made.*"large"/)
  }
  const said = await at.succeed('backup', 'rest.tar', '--skip-damaged')
  assert.match(said, /holds 2 pictures.*Not in the backup: "large"/s)
})

test('the command that lists nodes still shows them as running after the process supervisor’s access token file is deleted', async () => {
  await rm(join(at.data, 'control-raft'))
  assert.match(await at.succeed('nodes'), /raft-node1 +running/)
})

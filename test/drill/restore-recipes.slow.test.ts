// The manual's lines for a restore without Docker, pasted into a copy of the project, because they delete its data.
import assert from 'node:assert/strict'
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import { eventually } from '../support/child.ts'
import { filesBelow } from '../support/files-below.ts'
import { watchProcess } from '../support/leftovers.ts'
import { needsLinux } from '../support/needs.ts'
import { build, copyOfSources, ENVIRONMENT } from '../support/working-copy.ts'
import { Installation } from './installation.ts'
import { missing, write } from './users.ts'

const manual = readFileSync(join(import.meta.dirname, '../../../docs/DISKS.md'), 'utf8')
const [BOTH = '', MUSIC = ''] = manual.split('```').filter((it) => it.endsWith('&& npm start\n'))
const PICTURES = MUSIC.replaceAll('music.gz', 'pictures.tar.gz').replaceAll('raft', '2pc')
const RECIPES = {
  both: [BOTH, 'monday.tar'],
  music: [MUSIC, 'music.gz'],
  pictures: [PICTURES, 'pictures.tar.gz'],
} as const
type Kind = keyof typeof RECIPES

let at: Installation
const good = {} as Record<Kind, Buffer>

before(async () => {
  at = await Installation.create()
  assert.equal(build(copyOfSources(at.folder)).status, 0)
  await at.start()
  await writeToBoth('saved')
  await at.succeed('backup', 'monday.tar')
  await at.stop()
  execFileSync('tar', ['-xf', 'monday.tar'], { cwd: at.folder })
  for (const [kind, [, file]] of Object.entries(RECIPES))
    good[kind as Kind] = readFileSync(join(at.folder, file))
})
after(() => at[Symbol.asyncDispose]())

async function writeToBoth(name: string): Promise<void> {
  for (const cluster of ['2pc', 'raft'] as const) await write(at, cluster, name)
}

/** Runs a recipe with these bytes as its file, until it has ended or the nodes serve. null: there is no file. */
async function paste(kind: Kind, bytes: Buffer | null) {
  const [lines, file] = RECIPES[kind]
  if (bytes === null) rmSync(join(at.folder, file), { force: true })
  else writeFileSync(join(at.folder, file), bytes)
  const env = { ...ENVIRONMENT, HOME: at.folder, npm_config_update_notifier: 'false' }
  const shell = watchProcess(spawn('sh', ['-c', lines], { cwd: at.folder, env, detached: true }))
  let text = ''
  let hasEnded = false
  const closed = once(shell, 'close').then(() => (hasEnded = true))
  for (const stream of [shell.stdout, shell.stderr]) stream.on('data', (chunk) => (text += chunk))
  const stop = async () => {
    if (!hasEnded && shell.pid) process.kill(-shell.pid, 'SIGTERM')
    await closed
  }
  await eventually(
    'the lines have ended, or the nodes serve',
    (see) => see(text).includes('The first leader is elected') || hasEnded,
    180_000,
  ).catch(async (error) => stop().then(() => Promise.reject(error)))
  return { code: shell.exitCode, text, [Symbol.asyncDispose]: stop }
}

const musicAt = () => good.both.indexOf(good.music)

function flipped(bytes: Buffer, offset = bytes.length >> 1): Buffer {
  const copy = Buffer.from(bytes)
  copy.writeUInt8(copy.readUInt8(offset) ^ 1, offset)
  return copy
}

for (const [kind, what, bytes] of [
  [
    'both',
    'a flipped bit in the pictures',
    () => flipped(good.both, 512 + (good.pictures.length >> 1)),
  ],
  [
    'both',
    'a flipped bit in the music',
    () => flipped(good.both, musicAt() + (good.music.length >> 1)),
  ],
  ['both', 'a file that is cut between its parts', () => good.both.subarray(0, musicAt() - 512)],
  ['both', 'a file that is cut in its last part', () => good.both.subarray(0, musicAt() + 30)],
  ['both', 'a backup of the pictures', () => good.pictures],
  ['both', 'a backup of the music', () => good.music],
  ['both', 'no file', () => null],
  ['music', 'a flipped bit', () => flipped(good.music)],
  ['music', 'a cut file', () => good.music.subarray(0, -1)],
  ['music', 'a backup of the pictures', () => good.pictures],
  ['music', 'an empty file', () => Buffer.alloc(0)],
  ['pictures', 'a flipped bit', () => flipped(good.pictures)],
  ['pictures', 'a backup of the music', () => good.music],
] as const) {
  test(`with ${what}, the recipe for ${RECIPES[kind][1]} fails and deletes nothing`, async () => {
    const files = filesBelow(at.data)
    assert('raft-node1' in files && 'grpc-node1' in files)
    await using pasted = await paste(kind, bytes())
    assert(pasted.code, pasted.text)
    assert.deepEqual(filesBelow(at.data), files)
  })
}

for (const [kind, restored] of [
  ['both', ['2pc', 'raft']],
  ['music', ['raft']],
  ['pictures', ['2pc']],
] as const) {
  test(`with a good file, the recipe for ${RECIPES[kind][1]} takes back ${restored.join(' and ')}, and nothing else`, async () => {
    const later = `after-${kind}`
    await at.start()
    await writeToBoth(later)
    await at.stop()
    await using pasted = await paste(kind, good[kind])
    assert.equal(pasted.code, null, pasted.text)
    // Right after a start, a read may find a participant unreachable. A commit has reached all of them.
    await writeToBoth(`now-${kind}`)
    for (const cluster of ['2pc', 'raft'] as const) {
      const gone = restored.some((each) => each === cluster) ? [later] : []
      assert.deepEqual(await missing(at, cluster, ['saved', later]), gone)
    }
    assert(!existsSync(join(at.data, 'unused')))
  })
}

/** Pastes a recipe into an interactive shell at a terminal, all lines at once. Answers only when `reset` has asked. */
async function pasteAtTerminal(kind: Kind, answer: 'y' | 'n') {
  const [lines, file] = RECIPES[kind]
  writeFileSync(join(at.folder, file), good[kind])
  const env = { ...ENVIRONMENT, HOME: at.folder, npm_config_update_notifier: 'false' }
  const words = ['--quiet', '--command', 'bash --norc -i', '/dev/null']
  const terminal = watchProcess(spawn('script', words, { cwd: at.folder, env }))
  const closed = once(terminal, 'close')
  let text = ''
  terminal.stdout.on('data', (chunk) => (text += chunk))
  const shows = (pattern: RegExp) =>
    eventually(`the terminal shows ${pattern}`, (see) => pattern.test(see(text)), 180_000)
  terminal.stdin.write(`PS1='[exit code $?]'\n`)
  await shows(/\[exit code 0\]/)
  text = ''
  terminal.stdin.write(lines.trimStart())
  await shows(/\[y\/N\] |The first leader is elected|\[exit code/)
  terminal.stdin.write(`${answer}\n`)
  await shows(/The first leader is elected|\[exit code/)
  const close = async () => {
    if (!text.includes('[exit code')) terminal.stdin.write('\x03')
    await shows(/\[exit code/)
    terminal.stdin.end('exit\n')
    await closed
  }
  return { text, [Symbol.asyncDispose]: close }
}

for (const kind of ['both', 'music'] as const) {
  test(`at a terminal, the recipe for ${RECIPES[kind][1]} names the folder, and deletes only after a yes`, {
    skip: needsLinux,
  }, async () => {
    const later = `before-paste-${kind}`
    await at.start()
    await writeToBoth(later)
    await at.stop()
    const files = filesBelow(at.data)
    {
      await using declined = await pasteAtTerminal(kind, 'n')
      assert(declined.text.includes(`in ${realpathSync(at.data)}? [y/N]`), declined.text)
      assert.deepEqual(filesBelow(at.data), files)
    }
    await using accepted = await pasteAtTerminal(kind, 'y')
    assert.match(accepted.text, /The first leader is elected/)
    assert.deepEqual(await missing(at, 'raft', ['saved', later]), [later])
  })
}

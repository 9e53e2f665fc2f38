import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { temporaryFolder } from '../../test/support/leftovers.ts'

/** Types each argument into an interactive zsh without settings, and prints what its terminal shows. */
const TYPIST = `zmodload zsh/zpty
zpty shell zsh -f -i
zpty -w shell 'source ./completion; music-queue() { print "<$*>" }'
for line; do zpty -w shell "music-queue $line"; done
zpty -w shell exit
zpty -r shell || true`

test('Tab completes commands, options and files in a real zsh', {
  skip: spawnSync('zsh', ['-fc', 'zmodload zsh/zpty']).status !== 0 && 'zsh is not installed',
}, () => {
  const cwd = temporaryFolder('zsh-')
  const cli = join(import.meta.dirname, 'cli.js')
  writeFileSync(join(cwd, 'completion'), execFileSync(process.execPath, [cli, 'completion', 'zsh']))
  writeFileSync(join(cwd, 'songs.csv'), '')
  const typed = ['hist\t', 'member pro\t', 'add --tit\t', 'load son\t']
  const env = { PATH: process.env['PATH'], HOME: cwd, TERM: 'xterm' }
  const shown = String(
    execFileSync('zsh', ['-fc', TYPIST, 'zsh', ...typed], { cwd, env, timeout: 60_000 }),
  )
  for (const line of ['history', 'member promote', 'add --title', 'load songs.csv']) {
    assert.ok(shown.includes(`<${line}>`), shown)
  }
})

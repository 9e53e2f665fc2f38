// The backup of MACHINES.md, pasted into a folder whose swarm.sh only pretends to run jobs.
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { temporaryFolder } from './support/leftovers.ts'
import { needsShell } from './support/needs.ts'

const manual = readFileSync(join(import.meta.dirname, '../../docs/MACHINES.md'), 'utf8')
const [, lines = ''] = /## Make a backup\n.*?```(.*?)```/s.exec(manual) ?? []
/** Like `docker exec -i`, a job reads its standard input, which may hold the lines that were pasted after it. */
const SWARM = `#!/bin/sh
input=$(cat)
case "$2 $4" in
  "$FAILS backup") exit 1 ;;
  "$DAMAGED backup") echo "$2 and a message" ;;
  *backup) echo "$2" ;;
  *restore) [ "$5" = --check ] && [ "$input" = "$2" ] ;;
esac`

for (const [what, env, named] of [
  ['nothing fails', {}, ['music', 'pictures']],
  ['the backup of the music fails', { FAILS: 'music_raft-node1' }, ['pictures']],
  ['the backup of the pictures fails', { FAILS: 'pictures_http-node1' }, ['music']],
  ['the file of the music is damaged', { DAMAGED: 'music_raft-node1' }, ['pictures']],
  ['the file of the pictures is damaged', { DAMAGED: 'pictures_http-node1' }, ['music']],
] as const) {
  test(`if ${what}, the backup recipe for a swarm names the ${named.join(' and the ')}`, {
    skip: needsShell,
  }, () => {
    for (const options of [[], ['-e']]) {
      const cwd = temporaryFolder('swarm-backup-')
      mkdirSync(join(cwd, 'operating'))
      writeFileSync(join(cwd, 'operating/swarm.sh'), SWARM, { mode: 0o755 })
      const { status } = spawnSync('bash', options, {
        cwd,
        input: lines,
        env: { PATH: process.env['PATH'], ...env },
      })
      const dated = readdirSync(cwd).flatMap((name) => /^\w+(?=-\d{4}-)/.exec(name) ?? [])
      assert.deepEqual([dated.sort(), status], [named, named.length === 2 ? 0 : 1])
    }
  })
}

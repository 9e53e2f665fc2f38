import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { removeFolder, temporaryFolder } from './support/leftovers.ts'
import { needsLinux } from './support/needs.ts'

const SCRIPT = join(import.meta.dirname, '../../operating/swarm.sh')
/** A swarm whose job has ended, and whose logs never do. */
const DOCKER = `case "$1 $2" in
  'service logs') exec sleep 600 ;;
  'service create') cat >/dev/null; echo job ;;
  'service ps') echo task ;;
  'inspect --type') echo 'complete 0' ;;
esac`

test('"swarm.sh run" exits with an error instead of hanging if "docker service logs" never ends', {
  skip: needsLinux,
}, (t) => {
  const bin = temporaryFolder('swarm-')
  t.after(() => removeFolder(bin))
  const timeout = execFileSync('sh', ['-c', 'command -v timeout'], { encoding: 'utf8' }).trim()
  const shortened = `shift; [ "$3" = logs ] && exec ${timeout} 0.2 "$@"; exec "$@"`
  for (const [name, code] of Object.entries({ docker: DOCKER, timeout: shortened })) {
    writeFileSync(join(bin, name), `#!/bin/sh\n${code}\n`, { mode: 0o755 })
  }
  const env = { PATH: `${bin}:${process.env['PATH']}` }
  const words = ['run', 'music_raft-node1', 'votelab', 'doctor']
  const { status, stderr } = spawnSync(SCRIPT, words, { env, encoding: 'utf8', timeout: 30_000 })
  assert.equal(status, 1)
  assert.match(
    stderr,
    /docker service logs has not ended.*exit code 0, and its output may be incomplete/s,
  )
})

/** A swarm that notes the commands of its jobs. The machine of a service with "gone" in its name is missing. */
const NOTING = `case "$1 $2" in
  'service create') cat >/dev/null; echo "$*" >> "$NOTES"; echo job ;;
  'service ps') [ "$3" != -q ] || echo task ;;
  'inspect --type') if tail -n 1 "$NOTES" | grep -q gone; then echo 'pending running no suitable node'; else echo 'complete 0'; fi ;;
esac`

test('"swarm.sh erase" erases no disk if a machine is missing, and otherwise all', {
  skip: needsLinux,
}, (t) => {
  const bin = temporaryFolder('swarm-')
  t.after(() => removeFolder(bin))
  writeFileSync(join(bin, 'docker'), `#!/bin/sh\n${NOTING}\n`, { mode: 0o755 })
  const erase = (last: string) => {
    const env = { PATH: `${bin}:${process.env['PATH']}`, NOTES: join(bin, `${last}.txt`) }
    const { status } = spawnSync(SCRIPT, ['erase', 'music_one', last], { env, timeout: 30_000 })
    return [status, readFileSync(env.NOTES, 'utf8').split('-delete').length - 1]
  }
  assert.deepEqual(erase('music_gone'), [1, 0])
  assert.deepEqual(erase('music_two'), [0, 2])
})

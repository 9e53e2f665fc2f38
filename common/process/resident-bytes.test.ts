import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { test } from 'node:test'
import { needsLinux } from '../../test/support/needs.ts'

test('residentBytes returns 0 instead of throwing when the process has run out of file descriptors', {
  skip: needsLinux,
}, () => {
  const module = JSON.stringify(new URL('./resident-bytes.js', import.meta.url))
  const program = `
    import { openSync } from 'node:fs'
    import { residentBytes } from ${module}
    const before = residentBytes()
    try { for (;;) openSync('/dev/null') } catch {}
    console.log(before > 0, residentBytes())`
  const command = 'ulimit -n 64; exec "$0" --input-type=module --eval "$1"'
  const said = execFileSync('sh', ['-c', command, process.execPath, program], { encoding: 'utf8' })
  assert.equal(said, 'true 0\n')
})

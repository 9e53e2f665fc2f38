import assert from 'node:assert/strict'
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { test } from 'node:test'
import { build, copyOfSources } from './support/working-copy.ts'

const copy = copyOfSources()

for (const path of [
  'music-raft/raft/quorum.ts',
  'picture-2pc/web/view/Gallery.tsx',
  'lab/lessons/elect.ts',
  'protos/raft.proto',
]) {
  test(`a syntax error in ${path} stops the build, whose last line names the file and the line`, (context) => {
    const file = join(copy, path)
    const source = readFileSync(file, 'utf8')
    context.after(() => writeFileSync(file, source))
    writeFileSync(file, `\n\n) {\n${source}`)
    const { status, stderr } = build(copy)
    assert.equal(status, 1)
    assert.match(stderr, new RegExp(`${basename(path)}(:|, line )3\\b.*\\n$`))
    assert.doesNotMatch(stderr, /^\s+at /m)
    assert.doesNotMatch(readdirSync(copy).join('\n'), /^dist/m)
  })
}

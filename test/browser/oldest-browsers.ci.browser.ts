import assert from 'node:assert/strict'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { tooNewInScript, tooNewInStyle } from './too-new.ts'

const HARMLESS: ReadonlySet<string> = new Set([
  // Methods of the pages and of csv-parse, which only share their names with new ones of browsers.
  ...['changed', 'connection', 'equals', 'node', 'records', 'resize', 'run', 'segments', 'take'],
  // A method of an effect of Preact's signals.
  'dispose',
  // Preact and csv-parse do without these.
  ...['moveBefore', 'Symbol.dispose', 'Error.captureStackTrace', 'captureStackTrace'],
  // @noble/hashes looks for the first three before it uses them. The last is a method of its own.
  ...['toHex', 'fromHex', 'Uint8Array.fromHex', 'destroy'],
  // The build adds Safari's prefix.
  'user-select',
  // Without these, a page only draws more slowly or looks plainer.
  ...['content-visibility', 'contain-intrinsic-size', 'scrollbar-gutter', 'rx', 'user-invalid'],
])

for (const page of ['raft', 'pictures']) {
  test(`${page}: the built page uses nothing that one of the oldest supported browsers lacks`, () => {
    const folder = join(import.meta.dirname, '../../web', page, 'assets')
    const code = (extension: string) => {
      const files = readdirSync(folder).filter((name) => name.endsWith(extension))
      assert.notDeepEqual(files, [])
      return files.map((name) => readFileSync(join(folder, name), 'utf8')).join('\n')
    }
    const found = [...tooNewInScript(code('.js')), ...tooNewInStyle(code('.css'))]
    assert.deepEqual(
      found.filter((name) => !HARMLESS.has(name)),
      [],
    )
  })
}

test('the browser compatibility check flags features newer than Safari 16.0, and accepts those of 16.0', () => {
  const script = 'new CompressionStream(a);AbortSignal.any(a);a.isWellFormed();/(?<!a)b/'
  assert.deepEqual(tooNewInScript(script), [
    'CompressionStream',
    'AbortSignal.any',
    'isWellFormed',
    '(?<',
  ])
  const style =
    '@starting-style{a:popover-open{text-wrap:balance;color:light-dark(red,tan);top:1lh}}'
  assert.deepEqual(tooNewInStyle(style), [
    'text-wrap',
    'light-dark',
    'lh',
    'popover-open',
    'starting-style',
  ])
  assert.deepEqual(tooNewInScript('AbortSignal.timeout(1);a.toSorted()'), [])
  assert.deepEqual(tooNewInStyle('@container (width:0){a{container-type:size}}'), [])
})

import assert from 'node:assert/strict'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { test } from 'node:test'
import { filesBelow } from '../support/files-below.ts'
import { temporaryFolder } from '../support/leftovers.ts'
import { needsShell } from '../support/needs.ts'
import { pasteWayBack } from './way-back.ts'

/** Each file holds its own path. */
function folderWith(...paths: readonly string[]): string {
  const folder = temporaryFolder('way-back-')
  for (const path of paths) {
    mkdirSync(dirname(join(folder, path)), { recursive: true })
    writeFileSync(join(folder, path), path)
  }
  return folder
}

function assertRefused(cwd: string, folder: string): void {
  const files = filesBelow(cwd)
  assert.notEqual(pasteWayBack(cwd, folder), 0)
  assert.deepEqual(filesBelow(cwd), files)
}

test('the way back from a repair works once, and never overwrites before-undo', {
  skip: needsShell,
}, () => {
  const disk = folderWith('current', 'before-repair-1/current', 'before-repair-2/current')
  assert.equal(pasteWayBack(disk, 'before-repair-2'), 0)
  assert.equal(readFileSync(join(disk, 'current'), 'utf8'), 'before-repair-2/current')
  assert.equal(readFileSync(join(disk, 'before-undo/current'), 'utf8'), 'current')
  assertRefused(disk, 'before-repair-2')
  assertRefused(disk, 'before-repair-1')
})

test('the way back from a repair changes nothing in the root of a clone', {
  skip: needsShell,
}, () => {
  assertRefused(folderWith('.git/HEAD', 'README.md'), 'before-repair-1')
})

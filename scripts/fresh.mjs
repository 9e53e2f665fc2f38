import { existsSync, readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { root } from '../cli/ready.mjs'

const folders = [
  'cli',
  'common',
  'exercises',
  'lab',
  'music-raft',
  'picture-2pc',
  'protos',
  'samples',
  'scripts',
]
const files = ['package-lock.json', 'tsconfig.json', 'tsconfig.build.json']

/** Whether there is a build, and no source is newer. A folder is newer when something in it was renamed or deleted. */
export function isFresh() {
  const built = changed(join(root, 'dist'))
  const isOlder = (path) => changed(join(root, path)) <= built
  return (
    built > 0 &&
    files.every(isOlder) &&
    folders.every((path) => isOlder(path) && allOlder(path, built))
  )
}

function allOlder(folder, built) {
  return readdirSync(join(root, folder), { recursive: true }).every(
    (name) => name.endsWith('.test.ts') || changed(join(root, folder, name)) <= built,
  )
}

/** The time of the last change. 0: there is no such file. */
function changed(path) {
  return existsSync(path) ? statSync(path).mtimeMs : 0
}

import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs'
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
    !bundlesTwoProtobufs() &&
    files.every(isOlder) &&
    folders.every((path) => isOlder(path) && allOlder(path, built))
  )
}

/** A build from the packages of pnpm runs only the lab and the exercises, so `npm ci` must replace it. */
function bundlesTwoProtobufs() {
  const notices = join(root, 'dist/THIRD-PARTY-LICENSES.txt')
  return existsSync(notices) && readFileSync(notices, 'utf8').split('== protobufjs ').length > 2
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

// npm runs this after `npm ci`, and before it makes a package, also of a Git address. It builds what is out of date. If
// the packages for that were left out on purpose, `npm ci` still succeeds, but no package is made without its program.
import { spawnSync } from 'node:child_process'
import fs from 'node:fs' // an old Node.js lacks some of its names, and would end before ready.mjs says why
import { join } from 'node:path'
import { missingPackages, root } from '../cli/ready.mjs'
import { isFresh } from './fresh.mjs'

const isForPackage = process.env.npm_package_resolved !== undefined
const run = (command) => {
  // What a script prints would end up in `FILE=$(npm pack --silent)`.
  const { status } = spawnSync(command, { cwd: root, shell: true, stdio: ['ignore', 2, 2] })
  if (status !== 0) process.exit(1)
}
// The options of the npm that runs this, such as those of `npm install -g .`, are in the environment.
const INSTALL = 'npm ci --include=dev --ignore-scripts --no-global --no-dry-run'
if (isForPackage && missingPackages() !== null) run(INSTALL)
if (!isFresh() && (isForPackage || missingPackages() === null)) run('node scripts/build.mjs')
if (isForPackage) addPackages()

/**
 * `overrides` only count in this project. Elsewhere gRPC would get an older protobufjs than the one that is tested, and
 * than the one that common/rpc/proto.ts changes. So these packages come along, and the program finds them first.
 */
function addPackages() {
  const names = ['@grpc/proto-loader', '@grpc/reflection', 'grpc-health-check', 'protobufjs']
  const dist = join(root, 'dist')
  const { atime, mtime } = fs.statSync(dist)
  fs.rmSync(join(dist, 'node_modules'), { recursive: true, force: true }) // those of the last package
  for (const name of [...names, 'lodash.camelcase', 'long']) {
    fs.cpSync(join(root, 'node_modules', name), join(dist, 'node_modules', name), {
      recursive: true,
    })
  }
  fs.utimesSync(dist, atime, mtime)
}

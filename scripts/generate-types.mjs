// Makes protos/types, the types of all messages in protos/*.proto, unless they are up to date. Every build does this,
// and so does `npm ci`, for the editor.
import { spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { existsSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { end, root } from '../cli/ready.mjs'

const protos = join(root, 'protos')
const types = join(protos, 'types')
const sources = readdirSync(protos).filter((name) => name.endsWith('.proto'))
const generator = join(root, 'node_modules/@grpc/proto-loader/build/bin/proto-loader-gen-types.js')

// The content counts, because a file that is moved back has an old time.
const inputs = [generator, ...sources.map((name) => join(protos, name))]
const hash = createHash('sha256')
  .update(inputs.map((path) => readFileSync(path)).join())
  .digest('hex')
if (!existsSync(join(types, `${hash}.stamp`))) {
  // Another name at first: an interrupted run leaves nothing that looks complete.
  const fresh = `${types}-${process.pid}`
  const options = [
    ...['--longs=Number', '--enums=String', '--bytes=Buffer', '--defaults', '--oneofs'],
    ...['--includeComments', '--grpcLib=@grpc/grpc-js', '--importFileExtension=.ts'],
    // A relative path, because it is written into the generated files.
    ...['--includeDirs=.', `--outDir=${fresh}`],
  ]
  const { status, stderr } = spawnSync(process.execPath, [generator, ...options, ...sources], {
    cwd: protos,
    encoding: 'utf8',
  })
  if (status !== 0) {
    rmSync(fresh, { recursive: true, force: true })
    end(/^\w*Error.*$/m.exec(stderr)?.[0] ?? stderr)
  }
  writeFileSync(join(fresh, `${hash}.stamp`), '')
  try {
    rmSync(types, { recursive: true, force: true })
  } catch {
    rmSync(fresh, { recursive: true })
    end(`A part of the old build belongs to another user. In ${root}, run: sudo rm -r protos/types`)
  }
  renameSync(fresh, types)
}

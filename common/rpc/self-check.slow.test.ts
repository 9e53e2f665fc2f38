import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import { promisify } from 'node:util'
import { concurrency } from '../../test/runner/budget.ts'
import { temporaryFolder } from '../../test/support/leftovers.ts'
import { freePorts } from '../../test/support/ports.ts'

const folder = temporaryFolder('self-check-')

/** Loads grpc-js as if a new version had renamed a private field in these of its files. */
function renaming(field: string, files: string): string {
  const path = join(folder, `${field}-${files.length}.cjs`)
  const program = `const { prototype } = require('node:module')
    const compile = prototype._compile
    prototype._compile = function (text, file, ...more) {
      const isChosen = /grpc-js.build.src.(${files})\\.js$/.test(file)
      const renamed = text.replace(/(?<=\\.)${field}\\b|(?<=^ *(async )?)${field}(?=\\()/gm, 'renamed')
      return compile.call(this, isChosen ? renamed : text, file, ...more)
    }`
  writeFileSync(path, program)
  return path
}

/** What a program says that opens two nodes of the library and writes. */
async function library(preload: string): Promise<string> {
  const peers = (await freePorts(2)).map((port, at) => [at + 1, `127.0.0.1:${port}`])
  const program = `import { openRaft } from '${new URL('../../music-raft/library/index.js', import.meta.url)}'
    const machine = { name: 'm', initial: () => [], commands: { push: (s, x) => s.push(x) }, save: (s) => s, load: (s) => s }
    const peers = Object.fromEntries(${JSON.stringify(peers)})
    const dataDir = (id) => ${JSON.stringify(preload)} + '-' + id
    try {
      const nodes = await Promise.all([1, 2].map((id) => openRaft({ id, peers, dataDir: dataDir(id), machine })))
      await nodes[0].ready()
      console.log('wrote', await nodes[1].write('push', 1))
    } catch (error) {
      console.log(error.message)
    }
    process.exit()`
  const words = ['--require', preload, '--input-type=module', '-e', program]
  const { stdout, stderr } = await promisify(execFile)(process.execPath, words, { timeout: 60_000 })
  return stdout + stderr
}

describe('a version of grpc-js that has renamed a private field', { concurrency }, () => {
  for (const [field, files] of [
    ['internalChannel', 'channel'],
    ['subchannelPool', 'internal-channel'],
    ['getOrCreateSubchannel', 'internal-channel|subchannel-pool'],
    ['connector', 'subchannel'],
  ] as const) {
    test(`without ${field} a node would hang, so it refuses to start, and names the field`, async () => {
      const said = await library(renaming(field, files))
      assert.match(said, new RegExp(`^Node \\d cannot start: .* has no ${field}: install`))
    })
  }

  for (const [field, files] of [
    ['http2Servers', 'server'],
    ['innerResolver', 'resolving-load-balancer'],
    ['session', 'transport'],
    ['handleDisconnect', 'transport'],
    ['tcpConnect', 'transport'],
    ['underlyingCalls', 'retrying-call'],
    ['stream', 'server-interceptors'],
  ] as const) {
    test(`without ${field} a node warns, names the field, and serves`, async () => {
      const said = await library(renaming(field, files))
      assert.match(said, new RegExp(`^wrote 1\\n[^]*misses the private fields \\S*${field}`))
    })
  }
})

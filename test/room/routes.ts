// The routes of both halves, read from their sources, so that a new one is tried without a change of any test.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'

function found(file: string, pattern: RegExp): readonly string[] {
  const text = readFileSync(join(import.meta.dirname, '../../..', file), 'utf8')
  const all = [...text.matchAll(pattern)].map(([, match = '']) => match)
  assert.ok(all.length > 0, `${pattern} finds nothing in ${file}`)
  return all
}

const PATH = /'(\/[a-z][^' ]*)'/g
const COMMANDS = ['kill', 'pause', 'cut', 'elect', 'start']

/** Every path, as it is at the gateway. Those of a picture name `a.png`. */
export function allPaths(): readonly string[] {
  const calls = ['queue', 'admin'].flatMap((service) =>
    found(`protos/${service}.proto`, /rpc (\w+)\(/g).map((name) => `/api/${service}/${name}`),
  )
  const teacher = found('cli/gateway/teacher.ts', /path === '(\/[^']+)'/g)
  const served = ['http.ts', 'traces/routes.ts'].map((file) => `music-raft/server/${file}`)
  const music = [...calls, ...served.flatMap((file) => found(file, PATH)), ...teacher]
  const pictures = [...found('picture-2pc/coordinator/http/app.ts', PATH), ...teacher]
  return [
    ...new Set([
      ...music,
      ...pictures.map((path) => `/pictures${path.replace(/:\w+/g, 'a.png')}`),
      ...COMMANDS.flatMap((word) => [`/nodes/1/${word}`, `/pictures/nodes/grpc-node1/${word}`]),
    ]),
  ]
}

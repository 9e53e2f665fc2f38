import assert from 'node:assert/strict'
import { execFile, spawnSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { promisify } from 'node:util'
import { temporaryFolder } from '../../test/support/leftovers.ts'
import { writeFreePortMap } from '../../test/support/port-map.ts'
import { freePort } from '../../test/support/ports.ts'

const MAIN = join(import.meta.dirname, '../main.js')

/** The endpoints that the help names as the default, with these ports moved. */
async function defaultEndpoints(moved: Record<number, number>): Promise<string> {
  const data = temporaryFolder('client-')
  writeFileSync(join(data, 'ports.json'), JSON.stringify({ ...moved, 15161: await freePort() }))
  const words = [MAIN, 'client', '--data', data, '--help']
  const { stdout } = await promisify(execFile)(process.execPath, words)
  const help = stdout.replace(/\s+/g, ' ')
  return /\(QUEUE_ENDPOINTS\) \(default: ([^)]+)\)/.exec(help)?.[1] ?? assert.fail(stdout)
}

test('the client keeps its default list, which can get node 6, unless a gRPC port of the music is moved', async () => {
  assert.equal(await defaultEndpoints({ 5001: 6001 }), 'localhost:50051 to localhost:50055')
  assert.match(await defaultEndpoints({ 50051: 20051 }), /^127\.0\.0\.1:20051,/)
  // Port 50056 may then belong to another cluster.
  assert.match(await defaultEndpoints({ 50056: 20056 }), /^127\.0\.0\.1:50051,/)
})

test('if npm has taken --data and an option of the client, the advice has both options, or is no command', async () => {
  const data = temporaryFolder('client-')
  await writeFreePortMap(data)
  const advice = (words: readonly string[], taken: NodeJS.ProcessEnv): string => {
    const env = { ...process.env, npm_package_name: 'votelab', ...taken }
    const options = { env, encoding: 'utf8' } as const
    const { status, stderr } = spawnSync(process.execPath, [MAIN, 'client', ...words], options)
    assert.notEqual(status, 0)
    return stderr.split('nothing was done. ')[1] ?? assert.fail(stderr)
  }
  assert.match(
    advice(['remove', '123'], { npm_config_id: 'true', npm_config_data: data }),
    /^Write -- first: .* client -- remove --data \S+ --id 123\n$/,
  )
  assert.equal(
    advice(['remove', '123', data], { npm_config_id: 'true', npm_config_data: 'true' }),
    'Repeat your command, and write -- once, before these options.\n',
  )
  assert.match(
    advice(['--data', data, 'load', 'a.csv'], { npm_config_from: '7', npm_config_order: 'x' }),
    /^Write -- first: .* --data \S+ load a\.csv(?=.* --from 7)(?=.* --order x)/,
  )
})

import assert from 'node:assert/strict'
import { once } from 'node:events'
import { connect, createServer, type Socket } from 'node:net'
import { join } from 'node:path'
import { type TestContext, test } from 'node:test'
import { pathToFileURL } from 'node:url'
import { temporaryFolder } from '../../../test/support/leftovers.ts'
import { freePorts } from '../../../test/support/ports.ts'
import * as current from '../../library/index.ts'

// With CHECKOUT=DIR, the test also prints the time of that build.

const ROUND_TRIP_MS = 160

const machine = current.defineMachine({
  name: 'texts',
  initial: (): string[] => [],
  commands: { fill: (texts) => texts.push(...Array<string>(800).fill('x'.repeat(10_000))) },
  save: (texts) => texts,
  load: (rows) => rows,
})

/** A link with a delay and no limit of its rate. The result gives the most bytes that were in flight. */
async function longLink(context: TestContext, port: number, target: number): Promise<() => number> {
  let inFlight = 0
  let most = 0
  const carry = (from: Socket, into: Socket): void => {
    from.on('error', () => undefined).on('close', () => into.destroy())
    from.on('data', (data: Buffer) => {
      inFlight += data.length
      most = Math.max(most, inFlight)
      setTimeout(() => {
        inFlight -= data.length
        into.write(data)
      }, ROUND_TRIP_MS / 2)
    })
  }
  const server = createServer({ noDelay: true }, (near) => {
    const far = connect({ host: '127.0.0.1', port: target, noDelay: true })
    carry(near, far)
    carry(far, near)
  })
  await once(server.listen(port, '127.0.0.1'), 'listening')
  context.after(() => void server.close())
  return () => most
}

/** Adds a far node to a cluster whose log begins with a snapshot of 8 MB. */
async function transfer(
  context: TestContext,
  library: typeof current,
): Promise<{ ms: number; inFlight: number }> {
  const folder = temporaryFolder('long-link-')
  const [one = 0, two = 0, link = 0] = await freePorts(3)
  const inFlight = await longLink(context, link, two)
  const options = (name: string) => ({
    id: 1,
    peers: { 1: `127.0.0.1:${one}` },
    dataDir: join(folder, name),
    machine,
  })
  const open = async (given: current.RaftOptions<typeof machine>) => {
    const node = await library.openRaft(given)
    context.after(() => node.close())
    return node
  }
  const first = await open(options('first'))
  await first.ready()
  await first.write('fill')
  await first.backup(join(folder, 'backup'))
  await first.close()
  await library.restoreBackup(join(folder, 'backup'), options('1'))
  const leader = await open(options('1'))
  const peers = { 1: `127.0.0.1:${one}`, 2: `127.0.0.1:${two}` }
  const far = await open({ ...options('2'), id: 2, peers, join: true })
  await leader.ready()
  const began = performance.now()
  await leader.addMember(2, `127.0.0.1:${link}`)
  assert.equal(await far.read((texts) => texts.length), 800)
  return { ms: Math.round(performance.now() - began), inFlight: inFlight() }
}

test('on a high-latency link, a snapshot transfer is not throttled by HTTP/2’s default 64 KiB flow-control window', async (context) => {
  const measured = await transfer(context, current)
  context.diagnostic(`this build: ${JSON.stringify(measured)}`)
  assert(measured.inFlight > 3 * 64 * 1024, `${measured.inFlight} bytes`)
  const checkout = process.env['CHECKOUT']
  if (checkout === undefined) return
  const other = await import(pathToFileURL(join(checkout, 'dist/music-raft/library/index.js')).href)
  context.diagnostic(`${checkout}: ${JSON.stringify(await transfer(context, other))}`)
})

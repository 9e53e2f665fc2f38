import assert from 'node:assert/strict'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import { eventually } from '../support/child.ts'
import { Compose, command, docker } from './engine.ts'
import { PageClient } from './page-client.ts'

const PARTICIPANTS = ['grpc-node1', 'grpc-node2', 'grpc-node3']
const ALL = ['http-node1', ...PARTICIPANTS]
const URL = 'http://localhost:5001'
/** One transparent pixel. */
const PNG = Buffer.from(
  'iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg==',
  'base64',
)

interface Answer {
  readonly status: number
  readonly body: Record<string, unknown>
}

let compose: Compose
let folder = ''

before(async () => {
  compose = await Compose.prepare('docker-compose.2pc.yml', 'picture-2pc-compose-test', ALL)
  folder = await mkdtemp(join(tmpdir(), 'picture-2pc-compose-'))
  await compose.run(['up', '--build', '-d'])
  await ready()
})

after(async () => {
  await compose?.down()
  await rm(folder, { recursive: true, force: true })
})

/** A test that keeps the logs of the containers if it fails. */
function scenario(name: string, body: () => Promise<void>): void {
  void test(name, async () => {
    try {
      await body()
    } catch (error) {
      await compose.keepLogs()
      throw error
    }
  })
}

async function ready(): Promise<void> {
  await eventually(
    'the coordinator is connected to all participants',
    async (see) => {
      try {
        return see(await request('GET', '/readyz', {}, 2000)).status === 200
      } catch {
        return false
      }
    },
    30_000,
  )
}

/**
 * The time limit is a timer that keeps the event loop alive: a fetch whose connection is taken and
 * dropped by the engine's port proxy, before the container listens, may never settle in Node 20.
 */
async function request(
  method: string,
  path: string,
  init: RequestInit = {},
  within = 90_000,
): Promise<Answer> {
  const limit = new AbortController()
  const timer = setTimeout(() => limit.abort(), within)
  try {
    const response = await fetch(URL + path, { method, ...init, signal: limit.signal })
    return { status: response.status, body: (await response.json()) as Answer['body'] }
  } finally {
    clearTimeout(timer)
  }
}

async function upload(filename: string, query = ''): Promise<void> {
  const form = new FormData()
  form.set('file', new Blob([PNG]), filename)
  const { status, body } = await request('POST', `/upload${query}`, { body: form })
  assert.equal(status, 200, JSON.stringify(body))
}

function deleteEverywhere(filename: string): Promise<Answer> {
  return request('DELETE', `/delete-2pc/${filename}`)
}

async function assertCommits(filename: string): Promise<void> {
  const { body } = await deleteEverywhere(filename)
  assert.equal(body['status'], 'COMMITTED', JSON.stringify(body))
  assert.deepEqual(await holders(filename), [])
}

async function holders(filename: string): Promise<unknown> {
  return (await request('GET', `/search/${filename}`)).body['nodes'] ?? []
}

/** Waits until all participants answer and none is in doubt. */
async function nothingInDoubt(): Promise<boolean> {
  const { body } = await request('GET', '/participants')
  const list = body['participants'] as { reachable: boolean; in_doubt_total?: number }[]
  return list.every((one) => one.reachable && one.in_doubt_total === 0)
}

/** The last number of an IPv4 address. */
function lastByte(address: string): number {
  return Number(address.split('.').at(-1))
}

/** Stops it as `docker stop` does. Fails if it does not end soon, by itself and without an error. */
async function stop(container: string): Promise<void> {
  const began = performance.now()
  await docker('stop', container)
  const took = performance.now() - began
  const { ExitCode } = (await compose.inspect(container)).State
  assert.equal(ExitCode, 0, `${container} exited with ${ExitCode}`)
  assert.ok(took < 5000, `${container} took ${took} ms to stop`)
}

scenario('the page is served, with all its parts', async () => {
  assert.ok((await new PageClient(URL).load()) > 0, 'the page has parts')
})

scenario('the read-only coordinator makes thumbnails', async () => {
  await upload('small.png')
  const answer = await fetch(`${URL}/thumbnail/small.png`)
  assert.equal(answer.headers.get('content-type'), 'image/webp', await answer.text())
  assert.equal((await request('DELETE', '/delete-2pc/small.png')).status, 200)
})

scenario('quick start: uploaded to all, deleted from all, logged in order', async () => {
  const picture = join(folder, 'demo.png')
  await writeFile(picture, PNG)
  const uploaded = await command('curl', '-sS', '-F', `file=@${picture}`, `${URL}/upload`)
  assert.equal(JSON.parse(uploaded).status, 'COMMITTED', uploaded)
  assert.deepEqual(await holders('demo.png'), PARTICIPANTS)
  const from = Object.fromEntries(
    await Promise.all(ALL.map(async (name) => [name, await compose.lineCount(name)] as const)),
  )

  const answer = await command('curl', '-sS', '-X', 'DELETE', `${URL}/delete-2pc/demo.png`)
  const { transaction_id: id, status, details } = JSON.parse(answer)
  assert.equal(status, 'COMMITTED', answer)
  assert.deepEqual(details, ['ACK', 'ACK', 'ACK'])
  assert.deepEqual(await holders('demo.png'), [])
  await compose.logged(
    'http-node1',
    /sends RPC GlobalCommit to Node grpc-node3/,
    from['http-node1'],
  )
  assert.deepEqual((await compose.messages('http-node1', from['http-node1'])).slice(0, 7), [
    `--- Starting 2PC Transaction ${id} for demo.png ---`,
    `Node http-node1 sends RPC VoteRequest to Node grpc-node1 · ${id} · delete demo.png`,
    `Node http-node1 sends RPC VoteRequest to Node grpc-node2 · ${id} · delete demo.png`,
    `Node http-node1 sends RPC VoteRequest to Node grpc-node3 · ${id} · delete demo.png`,
    `Node http-node1 sends RPC GlobalCommit to Node grpc-node1 · ${id}`,
    `Node http-node1 sends RPC GlobalCommit to Node grpc-node2 · ${id}`,
    `Node http-node1 sends RPC GlobalCommit to Node grpc-node3 · ${id}`,
  ])
  for (const name of PARTICIPANTS) {
    await compose.logged(name, /sends RPC Ack/, from[name])
    const lines = await compose.messages(name, from[name])
    assert.deepEqual(
      lines.filter((line) => line.startsWith('Phase')),
      [
        `Phase Voting of Node ${name} received RPC VoteRequest from Phase Voting of Node http-node1 · ${id} · delete demo.png`,
        `Phase Voting of Node ${name} sends RPC VoteCommit to Phase Voting of Node http-node1 · ${id}`,
        `Phase Decision of Node ${name} received RPC GlobalCommit from Phase Decision of Node http-node1 · ${id}`,
        `Phase Decision of Node ${name} sends RPC Ack to Phase Decision of Node http-node1 · ${id}`,
      ],
    )
  }
})

scenario('one node alone has the picture: aborted everywhere, nothing is deleted', async () => {
  await upload('lonely.png', '?node=grpc-node2')
  const from = await compose.lineCount('http-node1')
  const { status, body } = await deleteEverywhere('lonely.png')
  assert.equal(status, 409)
  assert.equal(body['status'], 'ABORTED')
  await compose.logged('http-node1', /sends RPC GlobalAbort to Node grpc-node3/, from)
  const lines = await compose.messages('http-node1', from)
  assert.deepEqual(
    lines.filter((line) => line.includes('GlobalAbort')),
    PARTICIPANTS.map(
      (name) => `Node http-node1 sends RPC GlobalAbort to Node ${name} · ${body['transaction_id']}`,
    ),
  )
  await compose.logged('grpc-node1', /sends RPC VoteAbort .* · PICTURE_NOT_FOUND/)
  assert.deepEqual(await holders('lonely.png'), ['grpc-node2'])
})

scenario(
  'a participant is stopped: aborted; it starts cleanly and the delete commits',
  async () => {
    await upload('stopped.png')
    await stop('grpc-node3')
    const from = await compose.lineCount('http-node1')
    const { body } = await deleteEverywhere('stopped.png')
    assert.equal(body['status'], 'ABORTED', JSON.stringify(body))
    await compose.logged('http-node1', /^Node grpc-node3 failed to respond \(Voting\)\./, from)
    const before = (await docker('logs', 'grpc-node3')).split('\n').length
    await docker('start', 'grpc-node3')
    await ready()
    const started = (await docker('logs', 'grpc-node3')).split('\n').slice(before)
    assert.ok(started.some((line) => line.includes('serves on port 50051')))
    assert.deepEqual(
      started.filter((line) => /^\S+ (WARN|ERROR|FATAL)/.test(line)),
      [],
    )
    await assertCommits('stopped.png')
  },
)

scenario('the coordinator is killed after votes: restarted, decided and unlocked', async () => {
  // A vote may take a minute here, so that the transaction stays open during this test.
  await compose.run(['up', '-d', '--no-deps', 'http-node1'], { VOTE_TIMEOUT_MS: '60000' })
  await ready()
  await upload('orphan.png')
  await docker('pause', 'grpc-node3')
  const from = await Promise.all(PARTICIPANTS.map((name) => compose.lineCount(name)))
  const cut = assert.rejects(deleteEverywhere('orphan.png'))
  await compose.logged('grpc-node1', /sends RPC VoteCommit/, from[0])
  await compose.logged('grpc-node2', /sends RPC VoteCommit/, from[1])
  await docker('kill', 'http-node1')
  await cut
  await docker('unpause', 'grpc-node3')
  await docker('start', 'http-node1')
  await ready()
  await eventually('nothing is in doubt', nothingInDoubt, 30_000)
  assert.deepEqual(await holders('orphan.png'), PARTICIPANTS)
  await assertCommits('orphan.png')
  await compose.run(['up', '-d', '--no-deps', 'http-node1'])
  await ready()
})

scenario('a participant is made anew: its data and its place are kept', async () => {
  await upload('anew.png')
  await compose.run(['up', '-d', '--force-recreate', '--no-deps', 'grpc-node2'])
  await ready()
  assert.deepEqual(await holders('anew.png'), PARTICIPANTS)
  await assertCommits('anew.png')
})

scenario('two participants swap their addresses: nobody votes for another', async () => {
  await upload('swap.png')
  const second = await compose.address('grpc-node2')
  const third = await compose.address('grpc-node3')
  await Promise.all([stop('grpc-node2'), stop('grpc-node3')])
  // The engine gives the lowest free address first. So the containers get each other's addresses.
  const order = lastByte(second) > lastByte(third) ? ['2', '3'] : ['3', '2']
  for (const n of order) await docker('start', `grpc-node${n}`)
  assert.equal(await compose.address('grpc-node2'), third)
  assert.equal(await compose.address('grpc-node3'), second)
  await ready()
  // A channel may find the wrong container at the old address. It notices that, and looks the name up again.
  await eventually('the delete commits', async (see) => {
    const { body } = see(await deleteEverywhere('swap.png'))
    return body['status'] === 'COMMITTED'
  })
  assert.deepEqual(await holders('swap.png'), [])
})

scenario(
  'a participant is cut off the network: aborted; connected again it takes part',
  async () => {
    await upload('cut.png')
    const network = `${compose.project}_pictures`
    await docker('network', 'disconnect', network, 'grpc-node2')
    const { body } = await deleteEverywhere('cut.png')
    assert.equal(body['status'], 'ABORTED', JSON.stringify(body))
    await docker('network', 'connect', '--alias', 'grpc-node2', network, 'grpc-node2')
    await eventually('the delete commits', async (see) => {
      const again = see(await deleteEverywhere('cut.png'))
      return again.body['status'] === 'COMMITTED'
    })
    assert.deepEqual(await holders('cut.png'), [])
  },
)

scenario('a participant comes back at another address, its connections left hanging', async () => {
  await upload('moved.png')
  const network = `${compose.project}_pictures`
  const was = await compose.address('grpc-node2')
  await docker('network', 'disconnect', network, 'grpc-node2')
  await compose.occupying(network, was, () => docker('network', 'connect', network, 'grpc-node2'))
  assert.notEqual(await compose.address('grpc-node2'), was)
  // Nobody has the old address now, so nobody answers that its connections are closed.
  await eventually('the delete commits', async (see) => {
    const { body } = see(await deleteEverywhere('moved.png'))
    return body['status'] === 'COMMITTED'
  })
  assert.deepEqual(await holders('moved.png'), [])
})

scenario('containers are well, without root, capabilities, or a disk to write on', async () => {
  for (const name of ALL) {
    await eventually(
      `${name} is healthy`,
      async (see) => see(await compose.inspect(name)).State.Health?.Status === 'healthy',
      40_000,
    )
    const { HostConfig } = await compose.inspect(name)
    assert.equal(await docker('exec', name, 'id', '-u'), '1000')
    assert.equal(HostConfig.ReadonlyRootfs, true)
    assert.deepEqual(HostConfig.CapDrop, ['ALL'])
    assert.deepEqual(HostConfig.SecurityOpt, ['no-new-privileges:true'])
    assert.equal(HostConfig.Init, true)
    assert.equal(HostConfig.RestartPolicy.Name, 'unless-stopped')
    assert.ok(HostConfig.LogConfig.Config['max-size'], 'logs are bounded')
    for (const bindings of Object.values(HostConfig.PortBindings)) {
      for (const { HostIp } of bindings) assert.equal(HostIp, '127.0.0.1')
    }
  }
})

scenario('every container stops in order within seconds, and nothing is lost', async () => {
  await upload('kept.png')
  await Promise.all(ALL.map(stop))
  await docker('start', ...ALL)
  await ready()
  assert.deepEqual(await holders('kept.png'), PARTICIPANTS)
  await assertCommits('kept.png')
})

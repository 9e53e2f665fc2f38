import assert from 'node:assert/strict'
import { after, before, test } from 'node:test'
import { eventually } from '../support/child.ts'
import { Installation } from './installation.ts'

// These tests build on each other. The nodes use TLS and a token, log only warnings, and nobody reads their events.
let at: Installation
const NODES = ['1', '2', '3', '4', '5']

async function json(node: string, path: string, init?: RequestInit) {
  return (await (await at.fetch(node, path, init)).json()) as Record<string, unknown>
}

const leaderSeenBy = async (id: string) =>
  String((await json(`raft-node${id}`, '/status'))['leader'])
const count = (text: string, words: string | RegExp) => text.split(words).length - 1

const CLIENT_ID = '5ec2e75e-c2e7-45ec-92e7-5ec2e75ec2e7'

function add(node: string, song: number) {
  const ids = { 'x-client-id': CLIENT_ID, 'x-request-id': `${song}` }
  const headers = { 'content-type': 'application/json', ...ids }
  const body = JSON.stringify({ id: `${song}`, title: `song ${song}`, artist: 'Me', duration: 100 })
  return json(`raft-node${node}`, '/api/queue/AddTrack', { method: 'POST', headers, body })
}

function upload(key = 'secret-key') {
  const body = new FormData()
  body.set('file', new Blob(['bytes']), 'demo.png')
  return json('http-node1', '/upload', {
    method: 'POST',
    body,
    headers: { 'idempotency-key': key },
  })
}

/** The diagram, as soon as it has these words. */
async function drawn(words: RegExp, ...asked: string[]): Promise<string> {
  let text = ''
  await eventually(
    `the diagram has ${words}`,
    async (see) => {
      text = see(await at.run(['diagram', ...asked])).text
      return words.test(text)
    },
    30_000,
  ).catch((error: unknown) => assert.fail(`${error}\n${text}`))
  return text
}

async function refused(asked: string[], words: RegExp, code: number): Promise<void> {
  const outcome = await at.run(['diagram', ...asked])
  assert.match(outcome.text, words)
  assert.deepEqual([outcome.code, outcome.stdout.length], [code, 0])
}

before(async () => {
  at = await Installation.create()
  await at.protect()
  at.settings['VOTE_TIMEOUT_MS'] = '20000'
  await refused(['election'], /No music node answers/, 1)
  await at.start()
  await eventually('doctor reports health', async (see) => see(await at.doctor()).healthy)
})
after(() => at[Symbol.asyncDispose]())

test('a wrong request is refused, and one for what is not kept says what there is', async () => {
  await refused(['song'], /election, write, transaction/, 2)
  await refused(['write', 'x'], /must be a number/, 2)
  await refused(['write', '--format', 'png'], /text, mermaid, svg/, 2)
  await refused(['election', '--rows', '4-3'], /first and the last row, such as 1-10/, 2)
  await refused(['election', '--rows', '9000-9001'], /This diagram ends with row \d+\./, 1)
  await refused(['write'], /No write is kept/, 1)
  await refused(['election', '999'], /The terms of those that are kept: \d/, 1)
})

test('a delete is drawn from its request to its answer, and names no key or address', async () => {
  const uploaded = String((await upload())['transaction_id'])
  await json('http-node1', '/delete-2pc/demo.png', { method: 'DELETE' })
  const text = await drawn(/delete demo.png, committed/, 'transaction')
  const words = ['VoteRequest', 'forces “prepare”', 'VoteCommit', 'GlobalCommit', 'Ack']
  assert.deepEqual(
    words.map((word) => count(text, word)),
    [3, 3, 3, 3, 3],
    text,
  )
  assert.doesNotMatch(text, /unknown/)
  await drawn(
    /^sequenceDiagram.*upload demo.png/s,
    'transaction',
    uploaded.slice(0, 8),
    '--format',
    'mermaid',
  )
  const trace = await json('http-node1', `/trace?of=transaction&which=${uploaded}`)
  assert.doesNotMatch(JSON.stringify(trace), /secret|5ec2e75e|127\.0\.0\.1/)
})

test('the last twenty forwarded writes are whole, and name no client', async () => {
  const leader = await leaderSeenBy('1')
  const follower = NODES.find((id) => id !== leader) ?? ''
  for (let song = 1; song <= 20; song += 1) {
    const answer = await add(follower, song)
    assert.match(JSON.stringify(answer), /Queued/)
  }
  await drawn(/song 20.*(applies.*){5}/s, 'write')
  const { writes } = (await json(`raft-node${follower}`, '/writes')) as {
    writes: { index: number }[]
  }
  const first = String(writes[19]?.index)
  const text = await drawn(/AddTrack “song 1”/, 'write', first)
  assert.match(
    text,
    /AddTrack · “song 1”.*forwarded.*appends.*commits.*AddTrack reply.*Answer · OK/s,
  )
  assert.deepEqual([count(text, 'on disk'), count(text, 'applies')], [5, 5], text)
  assert.doesNotMatch(text, /unknown|heartbeat/)
  assert.doesNotMatch(
    JSON.stringify(await json('raft-node1', '/trace?of=write')),
    /secret|5ec2e75e|127\.0\.0\.1/,
  )
})

test('after the leader is killed, the election begins with that, and the last write is still known', async () => {
  const leader = await leaderSeenBy('1')
  await at.order('kill', [`raft-node${leader}`])
  const text = await drawn(/is killed.*election timeout.*pre-vote.*wins.*commits/s, 'election')
  assert.match(text, new RegExp(`Node ${leader} does not answer`))
  await drawn(/AddTrack “song 20”.*sending unknown.*Answer · OK/s, 'write')
  await drawn(/^<\?xml.*<\/svg>\n$/s, 'election', '--format', 'svg')
  for (const format of ['text', 'mermaid', 'svg']) {
    const part = await drawn(
      /Rows 1 to 2 of \d+\./,
      'election',
      '--rows',
      '1-2',
      '--format',
      format,
    )
    assert.match(part, /is killed/)
    assert.doesNotMatch(part, /leader of term/)
  }
})

test('while the coordinator is dead the participants show their doubt, and afterwards their recovery', async () => {
  await upload('other-key')
  await at.order('pause', ['grpc-node3'])
  const liking = json('http-node1', '/like/demo.png', { method: 'POST' }).catch(() => null)
  await eventually('two have voted yes', async (see) => {
    const { transactions } = see(await json('http-node1', '/transactions?limit=1'))
    return count(JSON.stringify(transactions), 'VoteCommit') === 2
  })
  await at.order('kill', ['http-node1', 'grpc-node3'])
  await liking
  const text = await drawn(/in doubt\n.*is killed.*DecisionRequest.*stays locked/s, 'transaction')
  assert.match(text, /grpc-node3 and http-node1 do not answer/)
  await at.order('start', ['http-node1', 'grpc-node3'])
  await drawn(/aborted\n.*starts.*DecisionReply · abort.*no longer in doubt/s, 'transaction')
})

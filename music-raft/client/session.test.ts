import assert from 'node:assert/strict'
import { randomUUID } from 'node:crypto'
import { test } from 'node:test'
import { createLogger } from '../../common/process/logger.ts'
import { checkClientId } from '../queue/validate.ts'
import { CallFailed } from './retry.ts'
import { ageOf, inSession, timedId } from './session.ts'
import { EXIT } from './terminal.ts'

/** What a person reads when the outcome of this call is unknown. */
async function advice(rpc: string): Promise<string> {
  const lines: string[] = []
  const write = (text: string) => void lines.push(text)
  const terminal = { out: async (text: string) => write(text), err: write }
  const options = {
    endpoints: [],
    timeoutMs: 1,
    log: createLogger({ node: '0', level: 'silent', format: 'json' }).log,
  }
  const failure = {
    verdict: 'unsure',
    status: 'DEADLINE_EXCEEDED',
    code: '',
    message: 'no answer in time',
    unreachable: false,
  } as const
  const code = await inSession(
    terminal as unknown as Parameters<typeof inSession>[0],
    options,
    { json: false, identity: null },
    async () => {
      throw new CallFailed(rpc, 'unknown', failure)
    },
  )
  assert.equal(code, EXIT.unknown)
  return lines.join('')
}

test('music-queue: after an unknown outcome, the error says how to find out whether the command took effect', async () => {
  assert.match(await advice('VoteTrack'), /repeat the command with --client-id \S+ --request-id 1:/)
  for (const rpc of ['AddLearner', 'Promote', 'RemoveServer', 'TransferLeadership']) {
    const text = await advice(rpc)
    assert.match(text, /run the command members/)
    assert.doesNotMatch(text, /repeat/)
  }
})

test('music-queue: a client id that the command generates encodes its creation time, so its age is known; a random UUID has age 0', () => {
  const now = Date.now()
  const id = timedId(now)
  assert.equal(checkClientId(id), id)
  assert.notEqual(timedId(now), id)
  assert.equal(ageOf(id, now + 90_000), 90_000)
  assert.equal(ageOf(id, now - 5), 0)
  assert.equal(ageOf(randomUUID(), now), 0)
})

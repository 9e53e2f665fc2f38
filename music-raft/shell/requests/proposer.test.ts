import assert from 'node:assert/strict'
import { test } from 'node:test'
import { silent } from '../test/open-node.ts'
import { Proposer } from './proposer.ts'

const KINDS: Record<string, number> = { OLD: 1, RETRY: 1, NEW: 2 }

/** The kind of the entry that a leader writes, if the oldest member has this version. */
async function entryOf(command: string, triedFrom: number, oldest: number): Promise<string> {
  const data = new Uint8Array()
  let written = ''
  const proposer = new Proposer<null>({
    member: {
      isDisplaced: false,
      refusal: () => assert.fail(),
      leadership: { role: 'leader' },
      membership: { clusterId: () => 'c', allSupport: (kind) => (KINDS[kind] ?? 0) <= oldest },
      request: async (inputOf) => {
        const input = inputOf(1)
        if (input.kind === 'propose') written = input.command
        return { index: 1, outcome: null }
      },
    },
    machine: {
      kinds: KINDS,
      check: () => undefined,
      asRetry: () => ({ command: 'RETRY', data }),
      respond: () => data,
    },
    diskSpace: { admit: (_bytes, run) => run() },
    log: silent,
  })
  const { code } = await proposer.forwarded({ method: '', command, data, brief: true, triedFrom })
  return code || written
}

test('rolling upgrade: a write that needs a new log entry type, first attempt or retry, is refused until all members support that type', async () => {
  const byVersion = (command: string, triedFrom: number) =>
    Promise.all([1, 2].map((oldest) => entryOf(command, triedFrom, oldest)))
  const WAITS = 'UPGRADE_UNFINISHED'
  assert.deepEqual(await byVersion('OLD', 0), ['OLD', 'OLD'])
  assert.deepEqual(await byVersion('OLD', 7), ['RETRY', 'RETRY'])
  assert.deepEqual(await byVersion('NEW', 0), [WAITS, 'NEW'])
  assert.deepEqual(await byVersion('NEW', 7), [WAITS, 'RETRY'])
})

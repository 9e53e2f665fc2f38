import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { SettleArgs } from '../../protos/types/SettleArgs.ts'
import type { Participants } from '../coordinator/participants.ts'
import { settle } from './settle.ts'

/** Participants that know these states of transactions, in the order of `a` and `b`. */
function participantsWith(
  states: Record<string, readonly [a: string, b: string]>,
  /** Their coordinator still has its log. */
  awaited: readonly string[] = [],
) {
  const known = new Map(Object.entries(states).map(([id, each]) => [id, [...each]]))
  const names = ['a', 'b']
  const clients = names.map((_, index) => ({
    unary: async (method: string, { transactionId = '', decision = '' }: SettleArgs) => {
      if (method === 'Status') {
        const inDoubt = [...known].filter(([, each]) => each[index] === 'prepared')
        return { inDoubt: inDoubt.map(([id]) => ({ transactionId: id })) }
      }
      const each = known.get(transactionId) ?? []
      const isAwaited = awaited.includes(transactionId)
      if (decision !== '' && each[index] === 'prepared' && !isAwaited)
        each[index] = decision === 'commit' ? 'committed' : 'aborted'
      return { state: each[index], record: '', awaited: isAwaited }
    },
  }))
  const participants = {
    node: 'c',
    names,
    ready: async () => undefined,
    named: (name: string) => clients[names.indexOf(name)],
    askAll: async (ask: (client: unknown) => Promise<unknown>) => ({
      answers: await Promise.all(clients.map(async (client, i) => [names[i], await ask(client)])),
      unreachable: [],
    }),
  } as unknown as Participants
  return { participants, known }
}

test('an operator’s “abort all” aborts in-doubt transactions, except those committed on some participant or still decidable by the coordinator', async () => {
  const { participants, known } = participantsWith(
    {
      open: ['prepared', 'prepared'],
      proven: ['committed', 'prepared'],
      awaited: ['prepared', 'prepared'],
    },
    ['awaited'],
  )
  const order = { transactionId: 'all', decision: 'abort', understood: false } as const
  let text = ''
  const out = (more: string) => {
    text += more
  }
  assert.ok(await settle(participants, order, out))
  assert.deepEqual(known.get('open'), ['prepared', 'prepared'], 'without a yes nothing is changed')
  assert.ok(await settle(participants, { ...order, understood: true }, out))
  assert.deepEqual(Object.fromEntries(known), {
    open: ['aborted', 'aborted'],
    proven: ['committed', 'committed'],
    awaited: ['prepared', 'prepared'],
  })
  assert.match(text, /Transaction awaited\n.*\n.*\n {2}Not lost: .*\nIt is left out/)
  const one = { transactionId: 'awaited', decision: 'abort', understood: true } as const
  assert.equal(await settle(participants, one, out), false)
})

test('if two operators make opposite heuristic decisions concurrently, all participants follow the same one', async () => {
  const { participants, known } = participantsWith({ open: ['prepared', 'prepared'] })
  const order = { transactionId: 'open', understood: true } as const
  const done = await Promise.all(
    (['commit', 'abort'] as const).map((decision) =>
      settle(participants, { ...order, decision }, () => undefined),
    ),
  )
  assert.deepEqual(done.toSorted(), [false, true])
  assert.equal(new Set(known.get('open')).size, 1)
})

test('the command that resolves in-doubt transactions advises starting the coordinator only if it is not running', async () => {
  const { participants } = participantsWith({ awaited: ['prepared', 'prepared'] }, ['awaited'])
  for (const coordinatorRuns of [false, true]) {
    let text = ''
    const options = { transactionId: null, decision: null, understood: false, coordinatorRuns }
    await settle(participants, options, (more) => {
      text += more
    })
    assert.equal(text.includes('Start it'), !coordinatorRuns, text)
  }
})

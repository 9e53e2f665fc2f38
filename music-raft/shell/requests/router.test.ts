import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { systemClock } from '../../../common/clock.ts'
import { CodedError } from '../../../common/errors.ts'
import type { Input } from '../../raft/ready.ts'
import type { ForwardResult } from '../peers/network.ts'
import { SessionExpired } from './errors.ts'
import { Refused } from './pending-requests.ts'
import { Proposer } from './proposer.ts'
import { Router } from './router.ts'

const write = {
  method: 'AddTrack',
  command: 'ADD',
  data: new Uint8Array(),
  brief: false,
  isIdempotent: false,
  triedFrom: 0,
} as const
const ANSWER = Buffer.from('answer')
const FOREVER = Number.POSITIVE_INFINITY

interface Situation {
  readonly timeoutMs?: number
  leader?(): number | null
  leaderChange?(withinMs: number): Promise<void>
  forward?(to: number, triedFrom?: number): Promise<ForwardResult>
  propose?(): Promise<never>
}

/** Node 1's. It leads and hands over; every other node answers. */
function router(situation: Situation): Router {
  const {
    timeoutMs = 5000,
    leader = () => 1,
    leaderChange: change = async () => undefined,
    forward = async () => ({ code: '', detail: '', response: ANSWER }),
    propose = () => Promise.reject(new Refused('transferring', null)),
  } = situation
  return new Router({
    member: {
      isDisplaced: false,
      refusal: () => assert.fail(),
      id: 1,
      isOutside: false,
      isEnded: false,
      loop: { lastApplied: 41, tick: 0 },
      leadership: {
        get leaderId() {
          return leader()
        },
        waitForNewLeader: change,
      },
    },
    proposer: { propose },
    transport: { forward: (id, { triedFrom }) => forward(id, triedFrom) },
    settings: { requestTimeoutMs: timeoutMs, maxRequests: 10 },
    clock: systemClock,
  })
}

test('Router: a write rejected during a leadership transfer is retried at once if the new leader is known', async () => {
  let leader = 1
  let waits = 0
  const handingOver = router({
    leader: () => leader,
    propose: () => {
      leader = 2
      return Promise.reject(new Refused('transferring', null))
    },
    leaderChange: async () => {
      waits += 1
    },
  })
  assert.equal(await handingOver.route(write, FOREVER), ANSWER)
  assert.equal(waits, 0, 'no further change comes')
})

test('Router: a write rejected while there is no leader waits for the next leader', async () => {
  let leader: number | null = 1
  const steppingDown = router({
    leader: () => leader,
    propose: () => {
      leader = null
      return Promise.reject(new Refused('notLeader', null))
    },
    leaderChange: async () => {
      leader = 2
    },
  })
  assert.equal(await steppingDown.route(write, FOREVER), ANSWER)
})

test('Router: a write that times out while waiting for a new leader is rejected, and is not forwarded again', async () => {
  let sent = 0
  const unreached = router({
    leader: () => 2,
    timeoutMs: 20,
    leaderChange: (withinMs) => sleep(withinMs + 5),
    forward: () => {
      sent += 1
      return Promise.reject(new Refused('notLeader', null))
    },
  })
  await assert.rejects(unreached.route(write, FOREVER), Refused)
  assert.equal(sent, 1)
})

test('Router: a write stops waiting for a leader early enough for the rejection to reach the client before its deadline', async () => {
  const patience: number[] = []
  const unreached = router({
    leader: () => 2,
    leaderChange: async (withinMs) => {
      patience.push(withinMs)
    },
    forward: () => Promise.reject(new Refused('notLeader', null)),
  })
  await assert.rejects(unreached.route(write, 1000), Refused)
  assert.equal(patience.length, 2)
  for (const ms of patience) assert(ms <= 900, `${ms} of 1000 ms`)
})

test('a forwarded write whose reply is lost is retried only if idempotent; if the retry is rejected, the client gets "outcome unknown"', async () => {
  let leader = 2
  const lost = new CodedError('OUTCOME_UNKNOWN')
  const after = (second: () => Promise<ForwardResult>) =>
    router({
      leader: () => leader,
      leaderChange: async () => {
        leader = 3
      },
      forward: (id) => (id === 2 ? Promise.reject(lost) : second()),
    })
  const answering = after(async () => ({ code: '', detail: '', response: ANSWER }))
  assert.equal(await answering.route({ ...write, isIdempotent: true }, FOREVER), ANSWER)
  leader = 2
  const refusing = after(() => Promise.reject(new CodedError('OVERLOADED')))
  await assert.rejects(refusing.route({ ...write, isIdempotent: true }, FOREVER), lost)
  leader = 2
  await assert.rejects(answering.route(write, FOREVER), lost)
})

test('Router: a retried write fails with SessionExpired if the leader no longer knows whether the first attempt was applied', async () => {
  const sent: number[] = []
  const forgetful = router({
    leader: () => 2,
    forward: async (_to, triedFrom = 0) => {
      sent.push(triedFrom)
      if (triedFrom === 0) throw new CodedError('OUTCOME_UNKNOWN')
      return { code: 'FORGOTTEN', detail: '', response: ANSWER }
    },
  })
  const isIdempotent = { ...write, isIdempotent: true }
  await assert.rejects(forgetful.route(isIdempotent, FOREVER), SessionExpired)
  await assert.rejects(forgetful.route({ ...isIdempotent, triedFrom: 7 }, FOREVER), SessionExpired)
  assert.deepEqual(sent, [0, 42, 7])
})

test('Router: a write can opt to wait for a leader and be retried on transient errors until its deadline', async () => {
  const patient = { ...write, isIdempotent: true, isPatient: true }
  const errors = ['OUTCOME_UNKNOWN', 'STARTING', 'DISK_FULL', 'NOT_LEADER', 'OUTCOME_UNKNOWN']
  let waits = 0
  const troubled = router({
    leader: () => (waits < 2 ? null : 2),
    leaderChange: async () => {
      waits += 1
    },
    forward: async () => ({ code: errors.shift() ?? '', detail: '', response: ANSWER }),
  })
  await assert.rejects(troubled.route(write, FOREVER), Refused)
  assert.equal(await troubled.route(patient, FOREVER), ANSWER)
  errors.push('INVALID_ARGUMENT')
  await assert.rejects(troubled.route(patient, FOREVER), { code: 'INVALID_ARGUMENT' })
  const leaderless = router({ leader: () => null, leaderChange: (ms) => sleep(ms) })
  await assert.rejects(leaderless.route(patient, 150), Refused)
})

test('the leader writes a retry with its own log entry type, and refuses a type that is internal or that a member lacks', async () => {
  const proposed: string[] = []
  const known = ['ADD', 'AGAIN', 'CONFIG']
  const proposer = new Proposer<number>({
    member: {
      isDisplaced: false,
      refusal: () => assert.fail(),
      leadership: { role: 'leader' },
      membership: { clusterId: () => 'c', allSupport: (kind) => known.includes(kind) },
      request: async (input) => {
        proposed.push((input(1) as Extract<Input, { kind: 'propose' }>).command)
        return { index: 1, outcome: 1 }
      },
    },
    machine: {
      kinds: { ADD: 1, AGAIN: 1, NEW: 2 },
      check: () => undefined,
      asRetry: (data) => ({ command: 'AGAIN', data }),
      respond: () => ANSWER,
    },
    diskSpace: { admit: (_bytes, run) => run() },
    log: { error: () => undefined },
  })
  for (const triedFrom of [0, 70]) await proposer.propose({ ...write, triedFrom })
  await assert.rejects(proposer.propose({ ...write, command: 'NEW' }), {
    code: 'UPGRADE_UNFINISHED',
  })
  assert.equal((await proposer.forwarded({ ...write, command: 'CONFIG' })).code, 'INVALID_ARGUMENT')
  assert.deepEqual(proposed, ['ADD', 'AGAIN'])
})

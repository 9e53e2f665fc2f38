import assert from 'node:assert/strict'
import { type TestContext, test } from 'node:test'
import { assertCausal } from '../../../common/sequence/test/causality.ts'
import { labelOf } from '../../../common/sequence/words.ts'
import type { PictureTraceBody, PictureTraceEvent } from '../../diagram/events.ts'
import { findTransaction } from '../../diagram/find.ts'
import { pictureSequence } from '../../diagram/sequence.ts'
import { Coordinator } from '../../protocol/coordinator.ts'
import { Participant } from '../../protocol/participant.ts'
import { TransactionTracer } from '../../shell/event-stream/tracer.ts'
import type { Reply, Request } from './messages.ts'
import { planOf } from './plan.ts'
import { World } from './world.ts'

const SEEDS = Number(process.env['SEEDS'] ?? 20)

function replyName(reply: Reply | null): string | null {
  if (reply?.kind === 'vote') return reply.vote.granted ? 'VoteCommit' : 'VoteAbort'
  if (reply?.kind === 'ack') return 'Ack'
  return reply?.kind === 'answer' ? `DecisionReply ${reply.answer.toUpperCase()}` : null
}

const ADDRESS = '192.0.2.7:50051'

/** The errors of a real network name addresses. */
function withAddress(event: PictureTraceBody): PictureTraceBody {
  const reason = `connect ECONNREFUSED ${ADDRESS}`
  if (event.kind === 'deliveryFailed') return { ...event, reason }
  const isSilence = event.kind === 'voted' && event.vote.vote === 'none'
  return isSilence ? { ...event, vote: { vote: 'none', reason } } : event
}

function factOf(event: PictureTraceBody): string {
  if (event.kind === 'decided') return event.decision
  if (event.kind === 'voted') return `${event.vote.vote} from ${event.from}`
  return event.kind === 'deliveryFailed' ? `no Ack from ${event.from}` : event.kind
}

/** The fact that each note claims. */
const CLAIMS: readonly (readonly [RegExp, string])[] = [
  [/^forces “prepare”.*/, 'prepared'],
  [/.*forces “commit”.*/, 'commit'],
  [/.*(decides abort|aborts).*/, 'abort'],
  [/^has no vote of (\S+):.*/, 'none from $1'],
  [/^has no Ack of (\S+):.*/, 'no Ack from $1'],
  [/^(in doubt|has asked again).*/, 'stillInDoubt'],
  [/^hears.*/, 'contradicted'],
]

function claimOf(note: string): string {
  const [pattern, fact] = CLAIMS.find(([each]) => each.test(note)) ?? assert.fail(note)
  return note.replace(pattern, fact)
}

/** Gives the shipped tracer the events of the cores, and the messages of the simulated network in place of gRPC's. */
function listen(t: TestContext, world: World) {
  const tracers = new Map<string, TransactionTracer>()
  const sent = new Set<string>()
  /** What the cores did: the transaction, the node, and the kind of event with its decision or its peer. */
  const facts = new Set<string>()
  const calls = new WeakMap<Request, { from: string; number: number; transactionId: string }>()
  let [count, numbers] = [0, 0]
  const tell = (node: string, event: PictureTraceBody) => {
    if (event.kind !== 'message') {
      if ('transactionId' in event) facts.add(`${event.transactionId} ${node} ${factOf(event)}`)
      return tracers.get(node)?.observe(withAddress(event))
    }
    const { transactionId, type, direction, from, to } = event
    if (direction === 'sent') sent.add(`${transactionId} ${from} ${to} ${type.split(' ')[0]}`)
    if (tracers.get(node)?.wants(transactionId, type, direction))
      tracers.get(node)?.keep(transactionId, event)
  }
  for (const [place, process] of world.nodes.entries()) {
    const node = process.name
    const wallTime = () => {
      count += 1
      return 1e8 - 3_600_000 * place + Math.floor(world.scheduler.now) + count * 1e-7
    }
    tracers.set(node, new TransactionTracer({ node, wallTime }))
    const [call, handle] = [process.call.bind(process), process.handle.bind(process)]
    process.call = (to, asked, timeout, done) => {
      const about = asked.kind === 'DecisionRequest' ? asked.decisionRequest : asked
      if (!('transactionId' in about) || asked.kind === 'Stage')
        return call(to, asked, timeout, done)
      numbers += 1
      const request = { ...asked }
      const head = { kind: 'message', number: numbers, transactionId: about.transactionId } as const
      calls.set(request, { ...head, from: node })
      tell(node, { ...head, direction: 'sent', type: asked.kind, from: node, to })
      call(to, request, timeout, (reply) => {
        const type = replyName(reply)
        if (type !== null) tell(node, { ...head, direction: 'received', type, from: to, to: node })
        done(reply)
      })
    }
    process.handle = (request, answer) => {
      const known = calls.get(request)
      if (known === undefined) return handle(request, answer)
      const head = { ...known, kind: 'message' } as const
      tell(node, { ...head, direction: 'received', type: request.kind, to: node })
      handle(request, (reply) => {
        const type = replyName(reply)
        if (type !== null)
          tell(node, { ...head, direction: 'sent', type, from: node, to: known.from })
        answer(reply)
      })
    }
  }
  const nodeOf = (core: object) =>
    world.nodes.find((each) => each.isUp && coreOf(each) === core)?.name ?? ''
  for (const { prototype } of [Coordinator, Participant]) {
    const core = prototype as { step(...given: unknown[]): readonly { event?: PictureTraceBody }[] }
    const { step } = core
    t.mock.method(core, 'step', function (this: object, ...given: unknown[]) {
      const outputs = step.apply(this, given)
      for (const { event } of outputs) if (event !== undefined) tell(nodeOf(this), event)
      return outputs
    })
  }
  return { tracers, sent, facts }
}

/** Null while the process reads its disk. */
function coreOf(process: World['nodes'][number]): object | null {
  try {
    return process.core
  } catch {
    return null
  }
}

test('in simulated transactions whose clocks are hours apart, every drawn arrow was sent, every note is true, and no effect stands above its cause', async (t) => {
  const labels = new Set<string>()
  let diagrams = 0
  for (let seed = 1; seed <= SEEDS; seed += 1) {
    const world = new World(planOf(seed))
    const { tracers, sent, facts } = listen(t, world)
    await world.run()
    t.mock.reset()
    const records = [...tracers.values()].flatMap(({ store }) => store.read('transaction').records)
    assert.ok(!JSON.stringify(records).includes(ADDRESS), 'a trace holds no address')
    for (const id of new Set(records.map(({ key }) => key))) {
      const trace = findTransaction({ nodes: [], records, faults: [] }, id)
      assert.ok(!('missing' in trace))
      const sequence = pictureSequence(trace)
      const outcome = /(commit|abort)t?ed$/.exec(sequence.title)?.[1]
      if (outcome)
        assert.ok(
          [...tracers.keys()].some((node) => facts.has(`${id} ${node} ${outcome}`)),
          sequence.title,
        )
      for (const row of sequence.rows) {
        labels.add(labelOf(row))
        if (row.kind === 'note' && !/^(only now|\d+ events)/.test(row.text)) {
          assert.ok(
            facts.has(`${id} ${row.lane} ${claimOf(row.text)}`),
            `seed ${seed}: ${row.text}`,
          )
        }
        if (row.kind !== 'arrow' || ['Request', 'Answer'].includes(row.name)) continue
        assert.ok(
          sent.has(`${id} ${row.from} ${row.to} ${row.name}`),
          `seed ${seed}: ${labelOf(row)}`,
        )
      }
      const endOf = ({
        direction,
        type,
        number,
      }: Extract<PictureTraceEvent, { kind: 'message' }>) =>
        ({ end: { direction, id: `${type} ${number}` } }) as const
      assertCausal(
        sequence,
        trace.events.map((event) => ({ ...event, ...(event.kind === 'message' && endOf(event)) })),
      )
      diagrams += 1
    }
  }
  t.diagnostic(`${diagrams} diagrams`)
  const drawn = [...labels].join('\n')
  for (const words of [
    /VoteAbort/,
    /has no vote/,
    /has no Ack/,
    /has asked again/,
    /^in doubt/m,
    /no longer in doubt/,
    /arrival unknown/,
  ]) {
    assert.match(drawn, words)
  }
})

// Takes every command of the queue from its RPC through the log entry, a snapshot and a retry.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { Readable } from 'node:stream'
import { test } from 'node:test'
import { Metadata, type MethodDefinition } from '@grpc/grpc-js'
import { Command } from 'commander'
import { OLDEST_PEER } from '../../common/oldest-peer.ts'
import type { RequestOf } from '../../common/rpc/proto.ts'
import { addQueueCommands } from '../client/commands/queue.ts'
import { COMMAND_NAMES, COMMANDS, type CommandName, ENTRY_KINDS } from '../queue/command.ts'
import { ADDS, client, commandOf, PLAY, VOTE } from '../queue/test/support.ts'
import { DEFAULT_LIMITS } from '../queue/validate.ts'
import { bindQueueService, type QueueServiceDependencies } from '../server/queue-service.ts'
import { Replica } from '../server/replica.ts'
import { textOf } from '../server/wire/queue-command.ts'
import { type QueueDefinition, queueService } from '../server/wire/queue-wire.ts'
import { encodeEntry } from '../shell/entry-codec.ts'
import { entryKinds } from '../shell/entry-kinds.ts'
import type { Proposal } from '../shell/state-machine.ts'

interface Example<Request> {
  /** It is sent while the queue is `a:1 b:0 c:0` (ids and votes), and the history holds the track `played`. */
  readonly request: Request
  /** Some fields of the response. */
  readonly response: object
  /** The queue afterwards. */
  readonly queue: string
  /** What a diagram shows of the log entry. */
  readonly subject: string
  /** The subcommand of `music-queue` that sends it. Null: there is none. */
  readonly subcommand: string | null
}

const EXAMPLES: {
  readonly [Name in CommandName]: Example<
    RequestOf<QueueDefinition, (typeof COMMANDS)[Name]['method']>
  >
} = {
  ADD: {
    request: { id: 'd', title: 'Retry', artist: 'Me', duration: 100 },
    response: { message: 'Queued by Leader', position: 4 },
    queue: 'a:1 b:0 c:0 d:0',
    subject: 'Retry',
    subcommand: 'add',
  },
  ADDS: {
    request: { tracks: [{ id: 'd', title: 'Retry' }, { id: 'a' }] },
    response: { message: 'Queued by Leader', codes: ['APPLIED', 'ALREADY_QUEUED'] },
    queue: 'a:1 b:0 c:0 d:0',
    subject: 'Retry, a',
    subcommand: 'load',
  },
  REMOVE: {
    request: { id: 'b' },
    response: { message: 'Removed track "b"' },
    queue: 'a:1 c:0',
    subject: 'b',
    subcommand: 'remove',
  },
  VOTE: {
    request: { id: 'c', up: true },
    response: { message: 'Vote counted: track "c" has votes: 1', position: 2 },
    queue: 'a:1 c:1 b:0',
    subject: 'c',
    subcommand: 'vote',
  },
  PLAY: {
    request: {},
    response: { id: 'a', votes: 1 },
    queue: 'b:0 c:0',
    subject: '',
    subcommand: 'play',
  },
  PLAYTRACK: {
    request: { id: 'b' },
    response: { message: 'Playing track "b"' },
    queue: 'a:1 c:0',
    subject: 'b',
    subcommand: null,
  },
}

function filledReplica(): Replica {
  const replica = new Replica()
  for (const operation of [ADDS(['played', 'a', 'b', 'c']), PLAY(), VOTE('a')]) {
    replica.machine.apply(commandOf(operation))
  }
  return replica
}

function queueOf({ machine }: Replica): string {
  return machine
    .snapshot()
    .queue.map(({ id, votes }) => `${id}:${votes}`)
    .join(' ')
}

/** Calls the RPC of a command with its example, always with the same idempotency key. `write` stands for Raft. */
async function call(name: CommandName, write: (proposal: Proposal) => Uint8Array): Promise<object> {
  const { method } = COMMANDS[name]
  const describe = () => undefined
  const deps = { limits: DEFAULT_LIMITS, node: { write }, describe, describeCluster: describe }
  const { handlers } = bindQueueService(deps as unknown as QueueServiceDependencies)
  const handler = handlers[method] as (request: object, call: object) => Promise<Buffer>
  const rpc: MethodDefinition<object, object> = queueService.definition[method]
  const metadata = Metadata.fromHttp2Headers({ 'x-client-id': client(1), 'x-request-id': '1' })
  const request = rpc.requestDeserialize(rpc.requestSerialize(EXAMPLES[name].request))
  return rpc.responseDeserialize(await handler(request, { metadata }))
}

/** What a leader does with a forwarded write. */
function commit(replica: Replica, proposal: Proposal, isRetry = false): Uint8Array {
  replica.check(proposal)
  const { command, data } = isRetry ? replica.asRetry(proposal.data, 1) : proposal
  const entry = { index: 2, term: 1, command, data }
  return replica.respond(replica.apply({ ...entry, encoded: encodeEntry(entry) }), proposal)
}

function assertDocumented(page: string, words: string): void {
  const text = readFileSync(new URL(`../../../${page}`, import.meta.url), 'utf8')
  assert(text.includes(words), `${page} does not mention ${words}`)
}

for (const name of COMMAND_NAMES) {
  const { method, reply } = COMMANDS[name]
  const { response, queue, subject, subcommand } = EXAMPLES[name]

  test(`${name} takes effect once, and a retry after a snapshot gets the same response`, async () => {
    const replica = filledReplica()
    const first = await call(name, (proposal) => commit(replica, proposal))
    assert.deepEqual(first, { ...first, ...response })
    assert.equal(queueOf(replica), queue)

    const restored = new Replica()
    await restored.restore(Readable.from(replica.snapshot()))
    assert.deepEqual(restored.machine.snapshot(), replica.machine.snapshot())
    assert.deepEqual(await call(name, (proposal) => commit(restored, proposal, true)), first)
    assert.equal(queueOf(restored), queue)
  })

  test(`the log entry of ${name} names its subject`, async () => {
    let text: string | undefined
    await call(name, (proposal) => {
      text = textOf(proposal.command, proposal.data)
      return commit(filledReplica(), proposal)
    })
    assert.equal(text, subject)
  })

  test(`${name} fails with UPGRADE_UNFINISHED if the leader does not know it`, async () => {
    const older = (proposal: Proposal) => commit(new Replica(), { ...proposal, method: '?' })
    await assert.rejects(call(name, older), { code: 'UPGRADE_UNFINISHED' })
  })

  test(`${name} is in queue.proto, the command line and the manual`, () => {
    const returned = queueService.definition[method].responseType.type as { name: string }
    assert.equal(returned.name, reply, `queue.proto and COMMANDS differ on the reply of ${method}`)
    assertDocumented('docs/HTTP.md', `queue/${method}`)
    if (subcommand === null) return
    const program = new Command()
    addQueueCommands(program, async () => undefined, {})
    assert(
      program.commands.some((each) => each.name() === subcommand),
      `music-raft/client/commands/queue.ts has no subcommand ${subcommand}`,
    )
    assertDocumented('docs/OPERATING.md', `\`${subcommand}`)
  })
}

test('a new command has a valid name, and a higher version than those that older nodes know', () => {
  const released = { ADD: 1, ADDS: 1, REMOVE: 1, VOTE: 1, PLAY: 1, REPEAT: 2, PLAYTRACK: 3 }
  const newest = Math.max(...Object.values(released))
  assert(OLDEST_PEER.logVersion <= newest)
  assert.doesNotThrow(() => entryKinds(ENTRY_KINDS))
  assert.deepEqual(
    Object.fromEntries(Object.entries(ENTRY_KINDS).filter(([, version]) => version <= newest)),
    released,
    `in COMMANDS, a new command needs a version above ${newest}, and a released one keeps its version`,
  )
})

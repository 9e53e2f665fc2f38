import { setTimeout as sleep } from 'node:timers/promises'
import { Argument, type Command, Option } from 'commander'
import { SIXTH } from '../../../common/sixth-node.ts'
import type { MembershipReply__Output } from '../../../protos/types/admin/MembershipReply.ts'
import { completionScript } from '../completion.ts'
import { memberAdvice, type WantedMember } from '../member-advice.ts'
import { address, duration, nodeId, nodeOrNone, wholeNumber } from '../options.ts'
import { CallFailed } from '../retry.ts'
import { type Perform, printJson, type Session } from '../session.ts'
import { bestInformed, fetchStatus, problemsOf, statusTable } from '../status.ts'
import { table } from '../table.ts'
import { EXIT, type LocalAddresses, type Terminal } from '../terminal.ts'
import { watchEvents } from './events.ts'
import { watch } from './watch.ts'

/** How people call this program, and where their nodes run. */
export interface Caller {
  readonly name: string
  readonly local: LocalAddresses | null
}

const memberHelp = (local: LocalAddresses | null) => `
Examples:
  music-queue member add ${SIXTH.id} ${local?.sixthPeer ?? SIXTH.peerAddress} --voter   and wait until it votes${local ? '' : ' (under Compose)'}
  music-queue member remove ${SIXTH.id}

If the nodes have an ADMIN_TOKEN, set the same one in the environment of this command.`

const WATCH_HELP = `
Examples:
  music-queue watch --json --interval 500ms
  music-queue watch --events            elections, votes, entries, calls, of all nodes
  music-queue watch --events --verbose  heartbeats too
  music-queue watch --events --json     the stream as it is; docs/EVENTS.md describes it`

/** Commands that show or change the cluster. They need the ports of the nodes, because the gateway refuses them. */
export function addClusterCommands(
  program: Command,
  perform: Perform,
  terminal: Terminal,
  caller: Caller,
): void {
  program
    .command('status')
    .description('show every node: role, term, log, state')
    .addHelpText('after', '\nExample:\n  music-queue status --json')
    .action((_options, command) => perform(command, status, 'silent'))
  program
    .command('members')
    .description('show the members of the cluster')
    .addHelpText('after', '\nExample:\n  music-queue members')
    .action((_options, command) => perform(command, members, 'silent'))
  addMemberCommands(program, perform, caller)
  program
    .command('transfer')
    .description('hand leadership to another node')
    .option('--to <node>', 'a voter; 0: the one with the longest log', nodeOrNone, 0)
    .addHelpText('after', '\nExample:\n  music-queue transfer --to raft-node3')
    .action(({ to }, command) => perform(command, (session) => transfer(session, to)))
  program
    .command('watch')
    .description('show the nodes and the queue until interrupted')
    .addOption(
      new Option('--interval <time>', 'time between two views: 5, 2.5s, 300ms')
        .argParser(duration)
        .default(1000, '1s'),
    )
    .option('--limit <number>', 'tracks shown; 0: as many as fit', wholeNumber, 0)
    .option('--count <number>', 'end after this many views; 0: when interrupted', wholeNumber, 0)
    .option('--events', 'print the events of the cluster; --count counts events', false)
    .addHelpText('after', WATCH_HELP)
    .action(({ interval, limit, count, events }, command) => {
      if (events) {
        const follow = (session: Session, { verbose }: { verbose: boolean }) =>
          watchEvents(session, { count, verbose })
        return perform(command, follow, 'silent')
      }
      const options = { intervalMs: interval, limit, count }
      return perform(command, (session) => watch(session, options), 'silent')
    })
  program
    .command('completion')
    .description('print a completion script')
    .addArgument(new Argument('<shell>', 'for which shell').choices(['bash', 'zsh']))
    .addHelpText(
      'after',
      '\nExamples:\n  source <(music-queue completion bash)\n  source <(music-queue completion zsh)\n\nThe script completes the installed command, and no call through npm.',
    )
    .action((shell) => terminal.out(completionScript(program, shell)))
}

function addMemberCommands(program: Command, perform: Perform, { name, local }: Caller): void {
  const help = memberHelp(local)
  const member = program
    .command('member')
    .description('add, promote or remove a member of the cluster')
    .addHelpText('after', help)
  member
    .command('add')
    .description('add a node; it receives the log, and votes only when it is promoted')
    .argument('<id>', 'an id that no member has', nodeId)
    .argument('<address>', 'where the other nodes reach it, host:port', address)
    .option('--voter', 'wait until it has caught up, and promote it', false)
    .addHelpText('after', help)
    .action((id, at, { voter }, command) =>
      perform(
        command,
        (session, { timeout: timeoutMs }) =>
          addMember(session, id, at, { voter, timeoutMs }).catch(
            advise(session, { id, address: at, voter }, name),
          ),
        'silent',
      ),
    )
  member
    .command('promote')
    .description('make a node that has caught up a voter')
    .argument('<id>', 'the node', nodeId)
    .addHelpText('after', help)
    .action((id, _options, command) =>
      perform(
        command,
        (session) =>
          promoteMember(session, id).catch(
            advise(session, { id, address: null, voter: true }, name),
          ),
        'silent',
      ),
    )
  member
    .command('remove')
    .description('take a node out of the cluster')
    .argument('<id>', 'the node', nodeId)
    .addHelpText('after', help)
    .action((id, _options, command) =>
      perform(command, (session) => removeMember(session, id), 'silent'),
    )
}

/** A node that has not sent its status after this time counts as unresponsive. */
const STATUS_TIMEOUT_MS = 2000
const RETRY_MS = 300

async function status(session: Session): Promise<number> {
  const { client, terminal, json } = session
  const nodes = await fetchStatus(client.cluster, STATUS_TIMEOUT_MS)
  if (json) await printJson(session, nodes)
  else await terminal.out(statusTable(nodes))
  const problems = problemsOf(nodes)
  for (const problem of problems) terminal.err(`music-queue: ${problem}\n`)
  const answered = nodes.some((node) => node.status !== null)
  return answered && problems.length === 0 ? EXIT.done : EXIT.refused
}

/** Prints the members as the leader knows them. Without a leader, as another node does. */
async function members(session: Session): Promise<number> {
  const { client, terminal, json } = session
  const nodes = await fetchStatus(client.cluster, STATUS_TIMEOUT_MS)
  const source = bestInformed(nodes)
  if (source === undefined) {
    terminal.err(`music-queue: no node answers (${nodes[0]?.problem})\n`)
    return EXIT.refused
  }
  if (json) await printJson(session, { leader: source.leaderId, members: source.members })
  else await terminal.out(membersTable(source.members, source.leaderId))
  return EXIT.done
}

function membersTable(list: MembershipReply__Output['members'], leader: number): string {
  return table(
    ['NODE', 'ADDRESS', 'VOTES', 'MATCH', 'STATE', 'LAST HEARD'],
    list.map(({ id, address, voter, matchIndex, state, lastContactMs }) => [
      id,
      address,
      voter ? 'yes' : 'learner',
      matchIndex,
      id === leader ? 'leader' : state || '–',
      lastContactMs < 0 || id === leader ? '–' : `${lastContactMs} ms`,
    ]),
  )
}

/**
 * Adds a learner. With `voter`, waits until it has caught up and makes it a voter. If the leader cannot make a
 * change yet, the request is retried for `timeoutMs`.
 */
async function addMember(
  session: Session,
  id: number,
  address: string,
  { voter, timeoutMs }: { readonly voter: boolean; readonly timeoutMs: number },
): Promise<number> {
  const added = await retryWhileRefused(session, timeoutMs, () => addLearner(session, id, address))
  if (!voter) return printMembership(session, added)
  const promoted = await retryWhileRefused(session, timeoutMs, () => promote(session, id))
  return printMembership(session, promoted)
}

/**
 * Retries a membership change while the leader refuses it. A leader makes only one change at a time, none before it
 * has committed an entry of its term, and promotes no learner that has not caught up.
 */
async function retryWhileRefused<T>(
  { terminal }: Session,
  timeoutMs: number,
  change: () => Promise<T>,
): Promise<T> {
  const until = performance.now() + timeoutMs
  for (;;) {
    try {
      return await change()
    } catch (error) {
      const later = isRefusal(error) && !(error instanceof IdTaken)
      if (!later || performance.now() > until || terminal.signal.aborted) throw error
      await sleep(RETRY_MS)
    }
  }
}

function isRefusal(error: unknown): error is CallFailed {
  return error instanceof CallFailed && error.failure.code === 'MEMBERSHIP_REFUSED'
}

/** A member with another address has this id, so no retry helps. */
class IdTaken extends CallFailed {}

/** Throws the error again. A refusal gets the next step, if the leader's list of members shows one. */
function advise(session: Session, wanted: WantedMember, program: string) {
  return async (error: unknown): Promise<never> => {
    if (!isRefusal(error)) throw error
    const leader = await leaderStatus(session)
    const advice = leader === null ? '' : memberAdvice(leader, wanted, program)
    throw new CallFailed(error.rpc, error.outcome, error.failure, advice)
  }
}

/** An earlier attempt may have added the member already. Then this is no error. */
async function addLearner(session: Session, id: number, address: string) {
  try {
    return (await session.client.admin('AddLearner', { id, address })).answer
  } catch (error) {
    const member = await memberOf(session, id)
    if (member?.address === address) return member.all
    throw member !== null && isRefusal(error)
      ? new IdTaken(error.rpc, error.outcome, error.failure)
      : error
  }
}

async function promote(session: Session, id: number) {
  try {
    return (await session.client.admin('Promote', { id })).answer
  } catch (error) {
    const member = await memberOf(session, id)
    if (member?.voter !== true) throw error
    return member.all
  }
}

/** A member as the leader knows it, and the other members. null: there is no such member, or no leader. */
async function memberOf(session: Session, id: number) {
  const leader = await leaderStatus(session)
  const member = leader?.members.find((known) => known.id === id)
  if (leader === null || member === undefined) return null
  return { ...member, all: { index: leader.commitIndex, members: leader.members } }
}

async function leaderStatus({ client }: Session) {
  const nodes = await fetchStatus(client.cluster, STATUS_TIMEOUT_MS)
  return nodes.find((node) => node.status?.role === 'leader')?.status ?? null
}

async function promoteMember(session: Session, id: number): Promise<number> {
  return printMembership(session, await promote(session, id))
}

async function removeMember(session: Session, id: number): Promise<number> {
  return printMembership(session, (await session.client.admin('RemoveServer', { id })).answer)
}

async function printMembership(session: Session, answer: MembershipReply__Output): Promise<number> {
  if (session.json) await printJson(session, { ok: true, ...answer })
  else await session.terminal.out(membersTable(answer.members, 0))
  return EXIT.done
}

/** Transfers leadership to another node. `to` 0: to the one with the longest log. */
async function transfer(session: Session, to: number): Promise<number> {
  const leaderId = await leaderAfterTransfer(session, to)
  const ok = to === 0 ? leaderId !== 0 : leaderId === to
  if (session.json) await printJson(session, { ok, leaderId })
  else await session.terminal.out(`Leader: ${leaderId === 0 ? 'none yet' : leaderId}\n`)
  return ok ? EXIT.done : EXIT.refused
}

/** The target may be the leader already. Then this is no error. */
async function leaderAfterTransfer({ client }: Session, to: number): Promise<number> {
  try {
    return (await client.admin('TransferLeadership', { to })).answer.leaderId
  } catch (error) {
    const nodes = await fetchStatus(client.cluster, STATUS_TIMEOUT_MS)
    if (to !== 0 && nodes.some(({ status: node }) => node?.role === 'leader' && node.id === to)) {
      return to
    }
    throw error
  }
}

import { setTimeout as sleep } from 'node:timers/promises'
import { messageOf } from '../../common/errors.ts'
import { type Inventory, type InventoryNode, isLocal } from '../../common/operator/maintenance.ts'
import type { StatusResponse__Output } from '../../protos/types/StatusResponse.ts'
import type { Participants } from '../coordinator/participants.ts'
import type { ParticipantSnapshot, ParticipantState } from '../protocol/participant-state.ts'
import { byMost, type Holding, holdingOf, type Shortfall, shortfallOf } from '../shell/shortfall.ts'
import { isInUse } from '../shell/storage/in-use.ts'
import { askCoordinator, type CoordinatorReport, coordinatorOf } from './coordinator-api.ts'
import { type DecisionLogSummary, isOutdated, summarize, wouldBeFenced } from './handshake.ts'
import {
  type DecisionLog,
  directoryOf,
  type LocalDisk,
  readCoordinatorDisk,
  readParticipantDisk,
} from './local-disk.ts'
import { connect, snapshotOf, statusOf } from './peers.ts'

/** A process that holds its data directory gets this long to answer, because it may be starting. */
const STARTING_MS = 5000

/** What could be learned about a node. */
export interface Seen<Report, Content> {
  readonly node: InventoryNode
  readonly name: string
  /** Null: it does not answer. */
  readonly report: Report | null
  /** Why it does not answer. */
  readonly silence: string
  /** It answers, or a process holds its data directory. */
  readonly runs: boolean
  /** Null: it runs, or its disk is elsewhere. */
  readonly disk: LocalDisk<Content> | null
}

export interface SeenCoordinator extends Seen<CoordinatorReport, DecisionLog> {
  readonly summary: DecisionLogSummary | null
  /** It is fenced, or will be when it starts. */
  readonly isFenced: boolean
}

export interface SeenParticipant extends Seen<StatusResponse__Output, ParticipantState> {
  /** Null: unknown, or nothing can be read. */
  readonly holding: Holding | null
  /** Its list of pictures may be left out. */
  readonly state: ParticipantSnapshot | null
  readonly shortfall: Shortfall | null
  /** The coordinator knows a later state of this participant, and refuses this disk. */
  readonly isOutdated: boolean
}

export interface Survey {
  readonly coordinator: SeenCoordinator
  readonly participants: readonly SeenParticipant[]
}

/** Runs `use` with connections to all participants of the inventory. */
export async function withParticipants<T>(
  inventory: Inventory,
  use: (peers: Participants) => Promise<T>,
): Promise<T> {
  const addresses = inventory.nodes.slice(1).map(({ name, grpc }) => ({ name, address: grpc }))
  const peers = connect(coordinatorOf(inventory).name, addresses)
  try {
    return await use(peers)
  } finally {
    peers.close()
  }
}

/**
 * Asks all nodes, and reads the local disks of those that are stopped. The order matters while clients work: what a
 * node is compared with is read before that node.
 */
export function survey(inventory: Inventory): Promise<Survey> {
  return withParticipants(inventory, async (peers) => {
    const { names } = peers
    const ask = () => askCoordinator(inventory).catch(messageOf)
    const coordinator = await look(coordinatorOf(inventory), ask, readCoordinatorDisk)
    const summary = summaryOf(coordinator, names)
    const first = await Promise.all(
      inventory.nodes.slice(1).map((node) =>
        look(
          node,
          () => statusOf(peers.named(node.name)),
          (local) => readParticipantDisk(local, names),
        ),
      ),
    )
    const witnesses = first.flatMap((each) => holdingIn(each) ?? [])
    const participants = await Promise.all(
      first.map(async (earlier): Promise<SeenParticipant> => {
        const { seen, state } = await lookAgain(earlier, peers)
        const holding = holdingIn(seen)
        return {
          ...seen,
          holding,
          state,
          shortfall: holding && shortfallOf(holding, witnesses),
          isOutdated:
            summary !== null &&
            state !== null &&
            isOutdated(coordinator.name, summary, seen.name, state),
        }
      }),
    )
    const states = new Map(
      participants.flatMap(({ name, state, disk }) =>
        state === null || disk?.condition === 'foreign' ? [] : [[name, state] as const],
      ),
    )
    const log = coordinator.disk?.content ?? null
    const isFenced =
      coordinator.report?.fenced ??
      (log !== null && wouldBeFenced(coordinator.name, names, log, states))
    // What a fenced coordinator remembers says nothing against a participant.
    const judged = isFenced
      ? participants.map((each) => ({ ...each, isOutdated: false }))
      : participants
    return { coordinator: { ...coordinator, summary, isFenced }, participants: judged }
  })
}

async function look<Report extends object, Content>(
  node: InventoryNode,
  ask: () => Promise<Report | string>,
  read: (node: Parameters<typeof directoryOf>[0]) => Promise<LocalDisk<Content>>,
): Promise<Seen<Report, Content>> {
  const known = { node, name: node.name, report: null, disk: null }
  const until = performance.now() + STARTING_MS
  for (;;) {
    const answer = await ask()
    if (typeof answer !== 'string') return { ...known, report: answer, silence: '', runs: true }
    const silent = { ...known, silence: answer, runs: false }
    if (!isLocal(node)) return silent
    if (!(await isInUse(directoryOf(node)))) return { ...silent, disk: await read(node) }
    if (performance.now() > until) return { ...silent, runs: true }
    await sleep(200)
  }
}

type Looked = Seen<StatusResponse__Output, ParticipantState>

async function lookAgain(earlier: Looked, peers: Participants) {
  if (earlier.report === null)
    return { seen: earlier, state: earlier.disk?.content?.snapshot() ?? null }
  const client = peers.named(earlier.name)
  const state = await snapshotOf(client, { pictures: () => undefined }).catch(() => null)
  const report = await statusOf(client)
  if (typeof report !== 'string') return { seen: { ...earlier, report }, state }
  return { seen: { ...earlier, report: null, silence: report, runs: false }, state }
}

function holdingIn({ name, report, disk }: Looked): Holding | null {
  if (report !== null) return holdingOf(name, report)
  if (disk?.content == null) return null
  const { pictures, prepared, lacksPictures, history } = disk.content
  return { name, pictures: pictures.size, inDoubt: prepared.size, lacksPictures, history }
}

function summaryOf(
  { name, report, disk }: Seen<CoordinatorReport, DecisionLog>,
  participants: readonly string[],
): DecisionLogSummary | null {
  if (disk?.content != null) return summarize(name, participants, disk.content)
  if (report?.coordinator === undefined) return null
  const { log, last_commits, undelivered } = report.coordinator
  return { log, lastCommits: new Map(Object.entries(last_commits)), undelivered }
}

/** Whether a participant is known to be able to run, and not known to lack anything. */
export function isComplete({ holding, shortfall, isOutdated, disk }: SeenParticipant): boolean {
  return holding !== null && shortfall === null && !isOutdated && disk?.condition !== 'foreign'
}

/** The participants whose content is known, the best source of a copy first. */
export function ranked(participants: readonly SeenParticipant[]) {
  return participants
    .filter(
      (each): each is SeenParticipant & { readonly holding: Holding } => each.holding !== null,
    )
    .toSorted(
      (a, b) => Number(isComplete(b)) - Number(isComplete(a)) || byMost(a.holding, b.holding),
    )
}

/** Whether all participants are known to have lost all pictures. Only a backup has them then. */
export function allPicturesAreLost({ participants }: Survey): boolean {
  return participants.every((each) => {
    const { holding, disk } = each
    if (holding === null)
      return disk !== null && ['empty', 'damaged', 'foreign'].includes(disk.condition)
    const isUnused = holding.history?.id === '' && holding.pictures + holding.inDoubt === 0
    return isUnused && !isComplete(each)
  })
}

/** The transactions in doubt whose decision was in a log that the coordinator no longer has. */
export function orphansIn({
  coordinator: { name, summary },
  participants,
}: Survey): ReadonlyMap<string, string> {
  const prepared = participants.flatMap(({ state }) => state?.prepared ?? [])
  const orphans = prepared.filter(
    ({ coordinatorId, origin }) =>
      coordinatorId === name && origin !== null && origin.log !== summary?.log,
  )
  return new Map(orphans.map(({ transactionId, filename }) => [transactionId, filename]))
}

/** The commits that the coordinator would resend for ever, because the vote on them is lost with a disk. */
export async function undeliverableIn(
  inventory: Inventory,
  { coordinator, participants }: Survey,
): Promise<readonly string[]> {
  const isUnknownTo = (id: string) => (each: SeenParticipant) =>
    isComplete(each) &&
    each.state?.prepared.every(({ transactionId }) => transactionId !== id) === true &&
    [...each.state.committed, ...each.state.byHand].every(([known]) => known !== id)
  const unknown =
    coordinator.summary?.undelivered.filter((id) => participants.some(isUnknownTo(id))) ?? []
  if (unknown.length === 0 || coordinator.report === null) return unknown
  // A commit that has finished meanwhile may be forgotten already.
  const still = (await askCoordinator(inventory).catch(() => null))?.coordinator?.undelivered ?? []
  return unknown.filter((id) => still.includes(id))
}

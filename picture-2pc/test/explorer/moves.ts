// Everything that can happen next in a cluster.
import {
  type Budget,
  type Cluster,
  EARLIER,
  FIRST,
  isLate,
  MAIN,
  type Message,
  type Slot,
} from './cluster.ts'
import { expire, type OpenCoordinator, type OpenParticipant } from './cores.ts'
import type { Disk } from './process.ts'

export interface Bounds extends Budget {
  readonly participants: 2 | 3
  /** After one commit without faults. */
  readonly transactions: number
  /** The cluster is new: no commit comes first. */
  readonly isNew?: true
  /** The transactions are about the same picture. */
  readonly conflict?: true
  /** A process may write a checkpoint before it crashes. */
  readonly checkpoints?: true
  /** When the coordinator is started on another disk, the earlier process runs on. */
  readonly twoCoordinators?: true
  /** The changes of disks that may happen, such as "c:stale". Missing: all. */
  readonly only?: readonly string[]
}

/** Is told each move. `cost` is the part of the budget that it takes. */
export type Offer = (text: string, change: (cluster: Cluster) => void, cost?: keyof Budget) => void

export function offerMoves(cluster: Cluster, bounds: Bounds, offer: Offer): void {
  for (const message of cluster.network) offerMessage(cluster, message, offer)
  offerTimers(cluster, offer)
  const { begun, left } = cluster
  for (const slot of cluster.coordinators) {
    if (
      begun < bounds.transactions + (bounds.isNew ? 0 : 1) &&
      !cluster.coordinator(slot).core.fenced
    ) {
      offer(`${titleOf(cluster, slot)} begins T${begun}`, (it) =>
        it.begin(slot, bounds.conflict && 'same'),
      )
    }
    for (const each of left.mishaps > 0 ? cluster.participants : []) {
      if (cluster.isBroken(slot, each)) continue
      offer(
        `the connection to ${cluster.nameOf(each)} breaks`,
        (it) => it.reconnect(slot, each),
        'mishaps',
      )
    }
  }
  for (const slot of [MAIN, ...cluster.participants]) {
    // The participants are alike, so they fail in the order of their numbers.
    if (slot > FIRST && cluster.startsOf(slot - 1) === 1) break
    if (left.crashes > 0) offerCrashes(cluster, bounds, slot, offer)
    if (left.disks > 0) offerDisks(cluster, bounds, slot, offer)
  }
}

function titleOf(cluster: Cluster, slot: Slot): string {
  return slot === EARLIER ? 'the earlier c' : cluster.nameOf(slot)
}

function offerMessage(cluster: Cluster, message: Message, offer: Offer): void {
  const { lane, text, participant } = message
  if (lane > 0 && cluster.network.find((each) => each.lane === lane) !== message) {
    return offer(`overtakes: ${text}`, (it) => it.deliver(message), 'mishaps')
  }
  offer(text, (it) => it.deliver(message))
  const lose = (it: Cluster) => it.drop((each) => each === message)
  if (message.kind === 'answer') {
    // This costs nothing, because the participant asks again.
    return offer(`lost: ${text}`, (it) => {
      lose(it)
      const input = { ...message.input, answer: null, by: null }
      it.ask(participant, it.step(participant, `lost ${message.id}`, input))
    })
  }
  if (cluster.left.mishaps === 0 || isLate(message)) return
  const { coordinator, request } = message
  offer(
    `lost: ${text}`,
    (it) => {
      lose(it)
      if (request.kind !== 'GlobalCommit') return
      const { transactionId } = request
      const from = it.nameOf(participant)
      it.step(coordinator, `lost ${message.id}`, {
        kind: 'deliveryFailed',
        transactionId,
        from,
        reason: '',
      })
    },
    'mishaps',
  )
  offer(`doubled: ${text}`, (it) => it.deliver(message, { isDoubled: true }), 'mishaps')
  if (message.kind !== 'request') return
  if (request.kind === 'VoteRequest') {
    offer(`votes no: ${text}`, (it) => it.deliver(message, { isStaged: false }), 'mishaps')
  }
  offer(
    `held back: ${text}`,
    (it) => {
      lose(it)
      it.network.push(
        it.shell.values.once(message, 'late', () =>
          it.message({ ...message, isLate: true, text: `late: ${text}` }),
        ),
      )
    },
    'mishaps',
  )
}

const TICK = { kind: 'tick' } as const
export const GIVES_UP = 'gives up'

/** A resend waits while its request travels. A timeout while any message travels is a mishap. */
export function offerTimers(cluster: Cluster, offer: Offer): void {
  for (const slot of cluster.coordinators) offerCoordinatorTimers(cluster, slot, offer)
  for (const slot of cluster.participants) {
    const { core, isStopped } = cluster.participant(slot)
    for (const [id, { waitingFor }] of isStopped ? [] : core.$decisionRequests.$inDoubt) {
      for (const heard of waitingFor.size > 0
        ? []
        : [...cluster.coordinators, ...cluster.participants]) {
        if (heard === slot || cluster.processes[heard]?.isStopped) continue
        const fire = (core: OpenParticipant) => expire(core.$decisionRequests.$inDoubt.get(id))
        offer(`${cluster.nameOf(slot)} asks ${titleOf(cluster, heard)} about ${id}`, (it) =>
          it.ask(slot, it.step(slot, `ask ${id}`, TICK, fire), heard),
        )
      }
    }
  }
}

function offerCoordinatorTimers(cluster: Cluster, slot: Slot, offer: Offer): void {
  const { core } = cluster.coordinator(slot)
  const title = titleOf(cluster, slot)
  const early = cluster.isQuiet ? undefined : 'mishaps'
  const timer = (text: string, fire: (core: OpenCoordinator) => void, cost?: 'mishaps') =>
    offer(`${title}: ${text}`, (it) => void it.step(slot, text, TICK, fire), cost)
  const handshakes = core.$fencing.$participants
  for (const participant of cluster.participants) {
    const name = cluster.nameOf(participant)
    if (cluster.participant(participant).isStopped) continue
    if (cluster.isBroken(slot, participant)) {
      offer(`${title} reconnects to ${name}`, (it) => it.reconnect(slot, participant))
      continue
    }
    const travelling = cluster.network.flatMap((it) =>
      it.kind !== 'answer' &&
      it.lane > 0 &&
      it.coordinator === slot &&
      it.participant === participant
        ? it.request
        : [],
    )
    if (handshakes.get(name)?.incarnation === null) {
      if (core.fenced || travelling.some(({ kind }) => kind === 'Hello')) continue
      const waitsForOthers = [...handshakes.values()].some(({ reply }) => reply === null)
      timer(
        `Hello timer for ${name}`,
        (it) => expire(it.$fencing.$participants.get(name)),
        waitsForOthers ? early : undefined,
      )
      continue
    }
    for (const [id, { delivery }] of core.$transactions) {
      const isUnderWay = travelling.some((it) => 'by' in it && it.transactionId === id)
      if (isUnderWay || !delivery?.$open.has(name)) continue
      timer(`resend timer of ${id} for ${name}`, (it) =>
        expire(it.$transactions.get(id)?.delivery?.$open.get(name)),
      )
    }
  }
  for (const [transactionId, { state, delivery }] of core.$transactions) {
    if (state === 'preparing') {
      timer(
        `vote timeout of ${transactionId}`,
        (it) => {
          const transaction = it.$transactions.get(transactionId)
          if (transaction?.state === 'preparing') transaction.deadline = 0
        },
        early,
      )
    }
    const [from] = state === 'aborting' ? (delivery?.$open.keys() ?? []) : []
    if (from === undefined) continue
    const text = `${title} ${GIVES_UP} the abort of ${transactionId}`
    const exhaust = (it: OpenCoordinator) => {
      const attempt = it.$transactions.get(transactionId)?.delivery?.$open.get(from)
      if (attempt !== undefined) attempt.failures = 99
    }
    const input = { kind: 'deliveryFailed', transactionId, from, reason: '' } as const
    offer(text, (it) => void it.step(slot, text, input, exhaust), early)
  }
}

function offerCrashes(cluster: Cluster, { checkpoints }: Bounds, slot: Slot, offer: Offer): void {
  const { shell } = cluster
  const [process, name] = [cluster.processes[slot], cluster.nameOf(slot)]
  if (process === undefined || process.isStopped) return
  const forced = process.disk.records.length
  for (let kept = forced; kept <= forced + process.unsaved.length; kept += 1) {
    offer(
      `${name} crashes with ${kept} records`,
      (it) => it.boot(slot, shell.prefix(process, kept)),
      'crashes',
    )
  }
  if (checkpoints)
    offer(
      `${name} crashes after a checkpoint`,
      (it) => it.boot(slot, shell.checkpoint(process)),
      'crashes',
    )
}

function offerDisks(
  cluster: Cluster,
  { only, twoCoordinators }: Bounds,
  slot: Slot,
  offer: Offer,
): void {
  const { shell, story } = cluster
  const [process, name] = [cluster.processes[slot], cluster.nameOf(slot)]
  if (process === undefined) return
  const forced = process.disk.records.length
  const shelved = shell.prefix(process, forced + process.unsaved.length)
  const runsOn = slot === MAIN && twoCoordinators === true
  const change = (how: string, text: string, disk: Disk, kind: 'stale' | 'empty' | undefined) => {
    const word = `${name}:${how}`
    if (only !== undefined && !only.includes(word)) return
    offer(
      `${name} starts on ${text}`,
      (it) => {
        const left = it.participants.flatMap((each) =>
          each === slot ? commitsOn(disk.records) : witnessedBy(it.participant(each).disk),
        )
        const lostCommits =
          slot === MAIN ? [] : commitsOn(shelved.records).filter((id) => !left.includes(id))
        it.story = shell.values.once(story, `${word} ${kind} ${shelved.id} ${lostCommits}`, () =>
          shell.values.intern({
            changes: [...story.changes, word],
            lostVotes: [
              ...story.lostVotes,
              ...(how === 'empty'
                ? [shelved, story.shelf[name] ?? shelved].flatMap((it) => votesOn(name, it))
                : []),
            ],
            lostCommits: [...story.lostCommits, ...lostCommits],
            disks: { ...story.disks, [name]: kind },
            shelf: { ...story.shelf, [name]: shelved },
          }),
        )
        if (runsOn && it.processes[EARLIER] === undefined) it.keepEarlier()
        it.boot(slot, disk)
      },
      'disks',
    )
  }
  // A log only grows, so each copy that anybody could have made is a prefix of it.
  for (let kept = 1; kept < forced + Number(runsOn); kept += 1) {
    change(
      'stale',
      `a copy with ${kept} of ${shelved.records.length} records`,
      shell.prefix(process, kept),
      'stale',
    )
  }
  change('empty', 'an empty disk', shell.empty, 'empty')
  const before = story.shelf[name]
  if (before === undefined || runsOn) return
  // Until an empty disk has taken part in a commit, the right one can come back.
  const wasIdle = shelved.records.every(
    ({ type }) => type !== (slot === MAIN ? 'commit' : 'prepare'),
  )
  const isOnlyChange =
    story.changes.filter((it) => it.startsWith(`${name}:`)).join() === `${name}:empty`
  change(
    'back',
    'the disk that it had before',
    before,
    wasIdle && isOnlyChange ? undefined : 'stale',
  )
}

function votesOn(name: string, { records }: Disk): string[] {
  return records.flatMap((it) =>
    it.type === 'prepare' ? `${name} ${it.transaction.transactionId}` : [],
  )
}

/** A commit fences a copy of the coordinator only if it came before the participant accepted that copy. */
function witnessedBy({ records }: Disk): string[] {
  const [, later] = records.filter(({ type }) => type === 'accept')
  return commitsOn(later === undefined ? records : records.slice(0, records.indexOf(later)))
}

function commitsOn(records: Disk['records']): string[] {
  return records.flatMap((it) => (it.type === 'commit' ? it.transactionId : []))
}

// What must hold in every state, and when the faults have stopped.
import type { ParticipantSnapshot } from '../../protocol/participant-state.ts'
import { type Cluster, MAIN, type Slot } from './cluster.ts'
import { GIVES_UP, offerTimers } from './moves.ts'
import { COORDINATOR } from './process.ts'

export interface Complaint {
  readonly kind:
    | 'a core throws'
    | 'one commits what another aborts'
    | 'a client is told what is not true'
    | 'a right disk raises an alarm'
    | 'an empty disk raises an alarm'
    | 'nothing commits any more'
    | 'in doubt for ever'
    | 'a commit is resent for ever'
    | 'an acknowledged commit is missing in silence'
    | 'a repair does not help'
  /** The state in which it was found. */
  readonly cluster: Cluster
  /** The process that it is about, if any. */
  readonly slot?: Slot
  readonly transactionId?: string
}

/** What is wrong with this very state. */
export function* safety(cluster: Cluster): Generator<Complaint> {
  if (cluster.error !== '') yield { kind: 'a core throws', cluster }
  for (let number = 0; number < cluster.begun; number += 1) {
    const isCommitted = cluster.has(number, 'committed')
    if (isCommitted && cluster.has(number, 'aborted')) {
      yield { kind: 'one commits what another aborts', cluster, transactionId: `T${number}` }
    }
    if (cluster.has(number, isCommitted ? 'toldAbort' : 'toldCommit')) {
      yield { kind: 'a client is told what is not true', cluster, transactionId: `T${number}` }
    }
  }
}

/** Lets every message arrive and every timer fire, until nothing changes. */
export function heal(cluster: Cluster): void {
  const drain = () => {
    for (let count = 0; cluster.error === ''; count += 1) {
      const [next] = cluster.network
      if (next === undefined) return
      if (count === 1000) cluster.error = 'the messages never end'
      cluster.deliver(next)
    }
  }
  drain()
  const seen = new Set<string>()
  while (!seen.has(cluster.key)) {
    seen.add(cluster.key)
    offerTimers(cluster.copy(), (text, change) => {
      if (text.includes(GIVES_UP)) return
      change(cluster)
      drain()
    })
  }
}

/** What is wrong when the faults have stopped, and a client has tried one more transaction. This changes `cluster`. */
export function* ending(cluster: Cluster): Generator<Complaint> {
  heal(cluster)
  const isCommitted = tryTransaction(cluster)
  const [unsafe] = safety(cluster)
  if (unsafe !== undefined) return yield unsafe
  const coordinator = cluster.coordinators.find((slot) => !cluster.coordinator(slot).core.fenced)
  const stopped = cluster.participants.filter((slot) => cluster.participant(slot).isStopped)
  const alarmed = coordinator === undefined ? [MAIN, ...stopped] : stopped
  for (const slot of alarmed) {
    const disk = cluster.story.disks[cluster.nameOf(slot)]
    if (disk !== 'stale')
      yield {
        kind: disk ? 'an empty disk raises an alarm' : 'a right disk raises an alarm',
        cluster,
        slot,
      }
  }
  if (coordinator !== undefined && stopped.length === 0) {
    if (!isCommitted) yield { kind: 'nothing commits any more', cluster }
    yield* unfinished(cluster, coordinator)
  }
  yield* afterRepair(cluster.copy())
}

function tryTransaction(cluster: Cluster): boolean {
  const number = cluster.begun
  const slot = cluster.coordinators.find((each) => !cluster.coordinator(each).core.fenced)
  if (slot !== undefined) cluster.begin(slot)
  heal(cluster)
  return cluster.has(number, 'toldCommit')
}

function* unfinished(cluster: Cluster, coordinator: Slot): Generator<Complaint> {
  for (const slot of cluster.participants) {
    const { state } = cluster.participant(slot).core
    for (const transactionId of state.prepared.keys())
      yield { kind: 'in doubt for ever', cluster, slot, transactionId }
    for (const [transactionId, { delivery, state }] of cluster.coordinator(coordinator).core
      .$transactions) {
      if (state === 'committing' && delivery?.$open.has(cluster.nameOf(slot))) {
        yield { kind: 'a commit is resent for ever', cluster, slot, transactionId }
      }
    }
    for (let number = 0; number < cluster.begun && !state.lacksPictures; number += 1) {
      const transactionId = `T${number}`
      const isThere =
        state.pictures.has(transactionId) ||
        state.pictures.has('same') ||
        state.prepared.has(transactionId)
      if (cluster.has(number, 'toldCommit') && !isThere) {
        yield { kind: 'an acknowledged commit is missing in silence', cluster, slot, transactionId }
      }
    }
  }
}

/** If only one participant's disk was wrong, a copy of another one must end every trouble. */
function* afterRepair(cluster: Cluster): Generator<Complaint> {
  const [name, ...others] = new Set(cluster.story.changes.map((each) => each.split(':')[0]))
  if (name === undefined || name === COORDINATOR || others.length > 0) return
  const [own, source] = [true, false].map((is) =>
    cluster.participants.find((slot) => (cluster.nameOf(slot) === name) === is),
  )
  if (own === undefined || source === undefined) return
  const copy: ParticipantSnapshot = {
    ...cluster.participant(source).core.state.snapshot(),
    lineage: { log: '', position: 0, incarnations: [] },
    coordinators: [],
  }
  cluster.boot(own, cluster.shell.disk(copy, []))
  heal(cluster)
  const isCommitted = tryTransaction(cluster)
  const [trouble] = [...safety(cluster), ...unfinished(cluster, MAIN)]
  if (!isCommitted || trouble !== undefined) yield { kind: 'a repair does not help', cluster }
}

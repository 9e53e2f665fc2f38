import { Counter, Gauge, Registry } from 'prom-client'
import { registerCertificateExpiry, registerProcessMetrics } from '../../common/process/metrics.ts'
import { FOLLOWER_TROUBLES } from '../shell/health/overdue.ts'
import type { EventCounts, NodeStatus } from './status.ts'

const ROLES = ['follower', 'preCandidate', 'candidate', 'leader'] as const

/** The response to `GET /metrics`. Nothing here is loaded before the first scrape. */
export class Metrics {
  readonly #registry = new Registry()
  readonly #status: () => NodeStatus
  readonly #measured: Promise<void>

  constructor(status: () => NodeStatus, counts: EventCounts, freeRatio: () => Promise<number>) {
    this.#status = status
    this.#measured = registerProcessMetrics(this.#registry)
    registerCertificateExpiry(this.#registry)
    this.#counter('elections_total', 'Election timeouts of this node.', () => counts.elections)
    this.#counter(
      'leaderships_total',
      'How often this node became leader.',
      () => counts.leaderships,
    )
    this.#counter(
      'snapshots_installed_total',
      'Snapshots that this node got from a leader.',
      () => counts.snapshotsInstalled,
    )
    this.#gauge('term', 'The current term.', ({ raft }) => raft.currentTerm)
    this.#gauge('is_leader', '1 on the leader.', ({ raft }) => (raft.role === 'leader' ? 1 : 0))
    this.#gauge(
      'commit_index',
      'The last committed entry, as far as this node knows.',
      ({ raft }) => raft.commitIndex,
    )
    this.#gauge(
      'last_applied',
      'The last entry that this node has applied.',
      ({ raft }) => raft.lastApplied,
    )
    this.#gauge('first_log_index', 'First index in the log.', ({ raft }) => raft.firstIndex)
    this.#gauge('last_log_index', 'Last index in the log.', ({ raft }) => raft.lastIndex)
    this.#gauge('log_bytes', 'Bytes of the log in memory.', ({ raft }) => raft.logBytes)
    this.#gauge('log_disk_bytes', 'Bytes of the log on disk.', (status) => status.logBytesOnDisk)
    this.#gauge(
      'snapshot_index',
      'Last index of the latest snapshot.',
      ({ raft }) => raft.snapshot?.lastIncludedIndex ?? 0,
    )
    this.#gauge('queue_tracks', 'Tracks queued.', (status) => status.queueLength)
    this.#gauge('history_tracks', 'Tracks in the history.', (status) => status.historyLength)
    this.#gauge(
      'sessions',
      'Clients whose last answers are remembered.',
      (status) => status.sessions,
    )
    this.#gauge('pending_requests', 'Requests under way.', (status) => status.pendingRequests)
    this.#gauge('forced_writes', 'Forced writes of the log.', (status) => status.forcedWrites)
    this.#gauge('ready', '1 when the node is ready for clients.', ({ ready }) => (ready ? 1 : 0))
    this.#gauge('disk_trouble', '1 while the disk is full or does not finish a write.', (status) =>
      status.diskTrouble ? 1 : 0,
    )
    this.#gauge('diverged', '1 when the states of the nodes differ.', ({ diverged }) =>
      diverged ? 1 : 0,
    )
    const free: Gauge = new Gauge({
      name: 'disk_free_ratio',
      help: 'How much of the disk with the data is free, from 0 to 1.',
      registers: [this.#registry],
      collect: async (): Promise<void> => free.set(await freeRatio()),
    })
    const stalled: Gauge = new Gauge({
      name: 'disk_stalled',
      help: '1 while the disk has room and does not finish a write.',
      registers: [this.#registry],
      collect: (): void => stalled.set(this.#status().diskStalled ? 1 : 0),
    })
    const followers = new Gauge({
      name: 'raft_follower_trouble',
      help: 'On the leader: 1 while a follower is silent, cannot reach the leader (cut_off), or is slow.',
      labelNames: ['leader', 'follower', 'trouble'],
      registers: [this.#registry],
      collect: (): void => {
        followers.reset()
        const { raft, members } = this.#status()
        for (const { id, trouble: is } of raft.role === 'leader' ? members : []) {
          for (const trouble of id === raft.id ? [] : Object.keys(FOLLOWER_TROUBLES)) {
            followers.set({ leader: raft.id, follower: id, trouble }, trouble === is ? 1 : 0)
          }
        }
      },
    })
    const role = new Gauge({
      name: 'raft_role',
      help: '1 for the present role.',
      labelNames: ['role'],
      registers: [this.#registry],
      collect: (): void => {
        const is = this.#status().raft.role
        for (const each of ROLES) role.set({ role: each }, each === is ? 1 : 0)
      },
    })
  }

  get contentType(): string {
    return this.#registry.contentType
  }

  async text(): Promise<string> {
    await this.#measured
    return this.#registry.metrics()
  }

  #counter(name: string, help: string, read: () => number): void {
    const counter: Counter = new Counter({
      name: `raft_${name}`,
      help,
      registers: [this.#registry],
      collect: (): void => {
        counter.reset()
        counter.inc(read())
      },
    })
  }

  #gauge(name: string, help: string, read: (status: NodeStatus) => number): void {
    const gauge: Gauge = new Gauge({
      name: `raft_${name}`,
      help,
      registers: [this.#registry],
      collect: (): void => gauge.set(read(this.#status())),
    })
  }
}

import { residentBytes } from '../../common/process/resident-bytes.ts'
import { ownCertificates } from '../../common/tls/own.ts'
import { version } from '../../common/version.ts'
import type { RaftEvent } from '../raft/ready.ts'
import type { ReplicatedNode } from '../shell/assembly.ts'
import type { Observer } from '../shell/observer.ts'
import type { ReplicaStatus } from '../shell/status.ts'
import type { Replica } from './replica.ts'

/** The status that `/status`, `/metrics` and AdminService.Status show. */
export interface NodeStatus extends ReplicaStatus {
  readonly queueLength: number
  readonly historyLength: number
  readonly sessions: number
  readonly cpuMicros: number
  readonly residentBytes: number
  readonly version: string
  /** In milliseconds since 1970. null: the node uses no TLS. */
  readonly certificateExpiresAt: number | null
}

let ownVersion: string | undefined

/** Counts events from the start of the process, for `GET /metrics`. */
export class EventCounts implements Observer {
  elections = 0
  leaderships = 0
  snapshotsInstalled = 0

  event(event: RaftEvent): void {
    if (event.kind === 'electionTimeout') this.elections += 1
    else if (event.kind === 'becameLeader') this.leaderships += 1
    else if (event.kind === 'snapshotInstalled') this.snapshotsInstalled += 1
  }
}

export function statusOf(node: ReplicatedNode, { machine }: Replica): NodeStatus {
  const { user, system } = process.cpuUsage()
  ownVersion ??= version()
  return {
    ...node.status(),
    queueLength: machine.size,
    historyLength: machine.historySize,
    sessions: machine.sessionCount,
    cpuMicros: user + system,
    residentBytes: residentBytes(),
    version: ownVersion,
    certificateExpiresAt: ownCertificates()?.expiresAt ?? null,
  }
}

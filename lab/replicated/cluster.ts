import type { RaftNode } from '../../music-raft/raft/node.ts'
import type { CommitCores, CommitSetup } from '../commit/cluster.ts'
import { CommitInvariants } from '../commit/invariants.ts'
import { ParticipantProcess } from '../commit/participant-process.ts'
import { Disk } from '../raft/disk.ts'
import { Invariants } from '../raft/invariants.ts'
import type { Name, Process, Protocol } from '../world/process.ts'
import { ReplicaProcess, replicaName } from './replica-process.ts'
import type { ReplicatedTypes } from './types.ts'

export interface ReplicatedCores extends CommitCores {
  readonly RaftNode: typeof RaftNode
}

const COORDINATORS = [1, 2, 3]
const PARTICIPANTS: readonly Name[] = ['n1', 'n2', 'n3']

/** A cluster of three participants and three coordinators. The coordinators share a decision log by Raft. */
export function replicatedCluster(
  cores: ReplicatedCores,
  { pictures }: CommitSetup,
  isHasty: boolean,
): Protocol<ReplicatedTypes> {
  return {
    processes(fail) {
      const observer = new CommitInvariants(PARTICIPANTS, fail)
      const invariants = new Invariants(fail)
      const disks = COORDINATORS.map(() => new Disk())
      const coordinators = COORDINATORS.map((id): [Name, Process<ReplicatedTypes>] => {
        const process = new ReplicaProcess({
          id,
          nodes: COORDINATORS,
          disks,
          participants: PARTICIPANTS,
          cores,
          observer,
          invariants,
          isHasty,
        })
        return [replicaName(id), process]
      })
      const participants = PARTICIPANTS.map((name): [Name, Process<ReplicatedTypes>] => {
        const process = new ParticipantProcess({
          name,
          // The participants need no cooperative termination, because there are several coordinators to ask.
          peers: [],
          pictures,
          core: cores.Participant,
          observer,
          coordinators: COORDINATORS.map(replicaName),
        })
        return [name, process]
      })
      return new Map([...coordinators, ...participants])
    },
  }
}

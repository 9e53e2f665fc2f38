import type { Recording } from '../../common/recording/format.ts'
import type { Entry, Message, NodeId, Term } from '../../music-raft/raft/messages.ts'
import type { RaftNode } from '../../music-raft/raft/node.ts'
import type { Options } from '../../music-raft/raft/options.ts'
import type { Name, Protocol } from '../world/process.ts'
import { Disk } from './disk.ts'
import { inferencesOf, Witness } from './inference.ts'
import { Invariants } from './invariants.ts'
import { messageKey, traceOf } from './message-keys.ts'
import { nameOf, type RaftPart, RaftProcess, type RaftTypes } from './raft-process.ts'
import { RequestWords } from './requests.ts'
import { ADD, bytesOf, encodeEntry } from './songs.ts'

/** What a disk holds when the run begins. */
export interface FilledDisk {
  readonly term: Term
  readonly votedFor: NodeId | null
  /** The term and the song of each entry. The first entry of a leader's term has no song, so it has null there. */
  readonly log: readonly (readonly [Term, string | null])[]
}

export interface ClusterSetup {
  readonly size: number
  readonly disks?: Readonly<Record<Name, FilledDisk>>
  readonly options?: Partial<Options>
  /** A recording of a real cluster. The nodes replay it until the viewer acts. */
  readonly recording?: Recording
}

/** A cluster of the nodes n1, n2 and so on, which run the given core. */
export function raftCluster(core: typeof RaftNode, setup: ClusterSetup): Protocol<RaftTypes> {
  const nodes = Array.from({ length: setup.size }, (_, index) => index + 1)
  return {
    processes(fail) {
      const invariants = new Invariants(fail)
      const disks = nodes.map((id) => diskOf(setup.disks?.[nameOf(id)]))
      const witness = new Witness(
        inferencesOf((setup.recording?.parts ?? []) as readonly RaftPart[]),
      )
      const words = new RequestWords()
      return new Map(
        disks.map((disk, index) => {
          const id = index + 1
          const { options = {}, recording } = setup
          const trace =
            recording === undefined ? {} : { trace: traceOf(recording, id), witness, words }
          const deps = { id, nodes, options, disk, core, invariants, disks, ...trace }
          return [nameOf(id), new RaftProcess(deps)]
        }),
      )
    },
    messageKey: ({ message }) => messageKey(message),
  }
}

function diskOf(filled: FilledDisk | undefined): Disk {
  const disk = new Disk()
  if (filled === undefined) return disk
  const { term: currentTerm, votedFor, log } = filled
  disk.hardState = { currentTerm, votedFor, recovering: 0 }
  disk.entries = log.map(([term, song], index): Entry => {
    const [command, data] = song === null ? ['NOOP', new Uint8Array()] : [ADD, bytesOf(song)]
    const entry = { term, index: index + 1, command, data }
    return { ...entry, encoded: encodeEntry(entry) }
  })
  return disk
}

/** Whether the message contains an entry of that term. */
export function bringsTerm(message: Message, term: Term): boolean {
  return message.type === 'AppendEntries' && message.entries.some((entry) => entry.term === term)
}

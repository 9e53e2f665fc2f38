import type { Readable } from 'node:stream'
import type { ProcessFault } from '../faults/supervised.ts'
import type { Sequence } from '../sequence/sequence.ts'
import type { Subject } from '../sequence/trace.ts'

/**
 * What the commands `backup`, `restore`, `repair` and `doctor` need from each half. A half knows its protocol and its
 * disks. It prints nothing, asks nothing and names no command: it returns sentences, and the next steps as data.
 */
export interface Maintenance {
  /** Asks all nodes and looks at the local disks of those that are down. Changes nothing, and creates no folder. */
  diagnose(inventory: Inventory, options: { readonly verify: boolean }): Promise<readonly Finding[]>
  /**
   * The gzipped backup of the running cluster, as `GET /backup` sends it. Before the stream ends, `onOmission` has
   * heard of all that it lacks.
   */
  backup(inventory: Inventory, onOmission: (omission: Omission) => void): Promise<Readable>
  /** Reads an unpacked backup to its end, checks it, and says what it holds. Rejects if it is damaged. */
  verify(backup: Readable): Promise<Verified>
  /** Rejects with `Refusal` if a node runs or a local disk holds data. Changes nothing. */
  checkRestore(inventory: Inventory): Promise<void>
  /**
   * Fills the local disks from an unpacked backup, which can be read only once, and says what it held. When this has
   * been done on every machine, the ordinary start gives the whole cluster. The caller has put `RESTORE_MARKER` into
   * each local data directory, and removes it afterwards. If it is still there, the caller empties the directory first.
   */
  restore(inventory: Inventory, backup: Readable): Promise<string>
  /** Changes nothing, and also works while `node` runs. Rejects with `Refusal` if no repair is possible now. */
  planRepair(inventory: Inventory, node: LocalNode, options: RepairOptions): Promise<RepairPlan>
  /** Whether the joiner answers, or a node counts it as a voter. */
  findsJoiner?(inventory: Inventory): Promise<boolean>
  /** `which`: a term, an index or an id; '': the latest. Rejects with `Refusal`, which says what there is instead. */
  diagram(inventory: Inventory, which: string, subject: Subject): Promise<Sequence>
}

export interface Verified {
  /** "51 pictures" */
  readonly contents: string
  /** A restore writes at least so many bytes to the disk of this node. */
  bytesOn(node: InventoryNode): number
}

/** Something that a backup lacks. */
export interface Omission {
  /** A backup without damaged pictures needs the operator's consent. */
  readonly cause: 'node-not-read' | 'damaged'
  /** It follows the words "Not in the backup:". */
  readonly what: string
}

/** While a data directory holds a file of this name, no node starts on it. It does not count as data. */
export const RESTORE_MARKER = 'RESTORING'

/**
 * The nodes of one half, as seen from here. Without containers all are local. In a container only its own node is.
 * This process uses the certificate of the node that is repaired, or else of the first local node.
 */
export interface Inventory {
  /** The coordinator comes first. Music nodes are in the order of their ids, and are called `raft-node<id>`. */
  readonly nodes: readonly InventoryNode[]
  /** A music node that the settings do not name, and that may have joined. Only `doctor` and `repair` look for it. */
  readonly joiner?: InventoryNode | undefined
  /** Says what a long operation is doing now: "copied 1200 of 10000 pictures". It may be called for every item. */
  progress(text: string): void
}

export interface InventoryNode {
  readonly name: string
  /** HOST:PORT of its gRPC service: a participant's, the coordinator's, or a music node's for clients. */
  readonly grpc: string
  /** `http://HOST:PORT` or `https://HOST:PORT`. Null: a participant. */
  readonly http: string | null
  /** All environment variables of its process, DATA_DIR included. Null: its disk cannot be reached from here. */
  readonly env: NodeJS.ProcessEnv | null
  /**
   * The exit code, if it is down and `votelab start` saw it end by itself: 74 after a damaged or stale disk, 2 after a
   * foreign one. Null: unknown.
   */
  readonly exitCode: number | null
  /**
   * Whether it has a process, which may hang. False: whoever answers at its addresses is another node, so nobody is
   * asked there. Absent: unknown.
   */
  readonly hasProcess?: boolean
  /** What `votelab start` has done to its process. Absent: unknown. */
  readonly faults?: readonly ProcessFault[]
}

export interface LocalNode extends InventoryNode {
  readonly env: NodeJS.ProcessEnv
}

export function isLocal(node: InventoryNode): node is LocalNode {
  return node.env !== null
}

/** Something that an operator does next. */
export type Step =
  | { readonly do: 'start' | 'stop'; readonly nodes: readonly string[] }
  /** End processes that hang, by force if need be, and start them again. */
  | { readonly do: 'restart'; readonly nodes: readonly string[] }
  | {
      readonly do: 'repair'
      readonly node: string
      readonly from?: string
      /** Its memory holds what its disk does not. So nobody may stop it before `repair` has saved its state. */
      readonly keepRunning?: true
    }
  /** Run `doctor` where the disk of this node is. */
  | { readonly do: 'inspect'; readonly node: string }
  /** Restore the newest backup. */
  | { readonly do: 'restore' }
  /** Stop these nodes, and delete all data on their disks. Only for nodes in containers. */
  | { readonly do: 'erase'; readonly nodes: readonly string[] }
  /** Make new certificates. */
  | { readonly do: 'certificates' }
  /** Run the command line of the music queue with these arguments. */
  | { readonly do: 'client'; readonly words: readonly string[] }
  /** Nothing but time is needed: run `doctor` again. */
  | { readonly do: 'wait' }
  /** What no command can do, as a sentence: "Free space on the disk of grpc-node2." */
  | { readonly do: 'manual'; readonly text: string }

/** Steps to take in place of the usual ones. */
export interface Alternative {
  /** When to choose it, as the beginning of a sentence: "Only if raft-node2 and raft-node3 are gone for good". */
  readonly when: string
  readonly steps: readonly Step[]
}

/** A half lists its findings so that the steps of the first fault can be taken first. */
export interface Finding {
  /** A note leaves the cluster healthy. */
  readonly severity: 'fault' | 'note'
  /** For scripts, in kebab case: `node-down`, `no-majority`, `two-clusters`. */
  readonly code: string
  /** The nodes that it is about. */
  readonly nodes: readonly string[]
  /** One sentence. */
  readonly text: string
  /**
   * All of them, in order; a step is taken only if the one before it has succeeded. A fault has at least one. `repair`
   * needs no `stop` before it and no `start` after it.
   */
  readonly next: readonly Step[]
  readonly alternatives?: readonly Alternative[]
}

export interface RepairOptions {
  /** The node to copy from. Null: the best one. */
  readonly from: string | null
  /** Gets a sentence that says why the plan takes some seconds. */
  onWait?(text: string): void
}

export interface RepairPlan {
  /** What will be done, a sentence each. Empty: the node needs no repair. */
  readonly actions: readonly string[]
  /** For each disk that is replaced, what it holds now and what it will hold (guard.ts). */
  readonly comparisons?: readonly string[]
  /** What was acknowledged and may be lost, a sentence each. If there is any, `--yes` is not enough. */
  readonly losses: readonly string[]
  /** The nodes that run and must not. The caller has them stopped, and then asks for a new plan. */
  readonly stop: readonly string[]
  /**
   * Writes to a disk what only the memory of a node in `stop` holds, and says where it is. The caller stops no node
   * before this has succeeded.
   */
  saveState?(): Promise<readonly string[]>
  /** The repair ends when the nodes in `stop` are started again. A new plan could not see that while all are down. */
  readonly endsWithRestart?: true
  /** Keeps the old content aside. If it is killed, a new plan finishes the repair. */
  execute(): Promise<RepairResult>
}

export interface RepairResult {
  /** What was done, and where the old content is, a sentence each. */
  readonly done: readonly string[]
  /** Usually the start of the node. */
  readonly next: readonly Step[]
}

/** The operation is not possible now, and nothing was changed. The message is one or two sentences. */
export class Refusal extends Error {
  override readonly name = 'Refusal'
  readonly next: readonly Step[]
  readonly alternatives: readonly Alternative[]
  constructor(
    message: string,
    next: readonly Step[] = [],
    alternatives: readonly Alternative[] = [],
  ) {
    super(message)
    this.next = next
    this.alternatives = alternatives
  }
}

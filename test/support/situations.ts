/**
 * The situations in which an operator may find a cluster. The models of both halves go through them all, and the drill
 * brings some of them about with real processes.
 */

export const DISKS = [
  'sound',
  'empty',
  'damaged-log',
  /** The snapshot of a music node, or the checkpoint of a picture node. */
  'damaged-snapshot',
  'damaged-picture',
  'old-copy',
  'foreign',
  'read-only',
  'full',
  /** Under the running process, whose memory still holds the state. */
  'deleted',
  /** The process has started on an empty folder. Then its own disk was mounted there. */
  'mounted-late',
  /** Such a disk was put in the place of the right one, under the running process. */
  'swapped-old-copy',
  'swapped-foreign',
  'swapped-damaged',
] as const
export type DiskState = (typeof DISKS)[number]

/** `runs`: it was started on this disk, and may have refused it. */
export const PROCESSES = ['runs', 'stopped', 'hangs', 'late', 'cut-off'] as const
export type ProcessState = (typeof PROCESSES)[number]

export interface Trouble {
  readonly disk: DiskState
  readonly process: ProcessState
}

/** The troubled nodes, by name. Every other node runs on a sound disk. */
export type Situation = Readonly<Record<string, Trouble>>

export const PICTURE_NODES = ['http-node1', 'grpc-node1', 'grpc-node2', 'grpc-node3']
export const MUSIC_NODES = musicNodes(5)

export function musicNodes(count: number): string[] {
  return Array.from({ length: count }, (_, at) => `raft-node${at + 1}`)
}

/** Whether another disk has taken the place of the one that the process has open. An empty one is `deleted`. */
export function isReplacedUnderProcess(disk: DiskState): boolean {
  return disk === 'mounted-late' || disk.startsWith('swapped-')
}

/** Everything that can be wrong with this node. */
export function troublesOf(node: string): readonly Trouble[] {
  return DISKS.filter((disk) => disk !== 'damaged-picture' || node.startsWith('grpc-'))
    .flatMap((disk) => PROCESSES.map((process) => ({ disk, process })))
    .filter(({ disk, process }) => disk !== 'sound' || process !== 'runs')
    .filter(({ disk, process }) => !isReplacedUnderProcess(disk) || process === 'runs')
}

/** All situations in which exactly `count` of these nodes are troubled, each in a way that `isWanted`. */
export function* situations(
  nodes: readonly string[],
  count: number,
  isWanted: (trouble: Trouble) => boolean = () => true,
): Generator<Situation> {
  if (count === 0) return yield {}
  for (const [index, node] of nodes.entries()) {
    const troubles = troublesOf(node).filter(isWanted)
    for (const rest of situations(nodes.slice(index + 1), count - 1, isWanted)) {
      for (const trouble of troubles) yield { [node]: trouble, ...rest }
    }
  }
}

/** One of `situations(nodes, count)`. `draw` returns a whole number from 0 to `below` - 1. */
export function drawSituation(
  nodes: readonly string[],
  count: number,
  draw: (below: number) => number,
): Situation {
  const left = [...nodes]
  const chosen = Array.from({ length: count }, () => left.splice(draw(left.length), 1)).flat()
  return Object.fromEntries(
    chosen.flatMap((node) => {
      const troubles = troublesOf(node)
      return troubles
        .slice(draw(troubles.length))
        .slice(0, 1)
        .map((trouble) => [node, trouble])
    }),
  )
}

/** "raft-node1 empty/runs, raft-node3 sound/hangs" */
export function describeSituation(situation: Situation): string {
  return Object.entries(situation)
    .map(([node, { disk, process }]) => `${node} ${disk}/${process}`)
    .join(', ')
}

// The explorer runs the cores of two-phase commit through every interleaving within some bounds, breadth first.
//
//   cores.ts, process.ts   one process: its core and its disk
//   cluster.ts, moves.ts   the processes and their connections, and all that can happen next
//   properties.ts          what must hold
//   limits.ts              the exceptions
//
// It leaves out the shell, foreign and full disks, and older releases.
import { Cluster, MAIN } from './cluster.ts'
import type { Cores } from './cores.ts'
import { LIMITS } from './limits.ts'
import { type Bounds, offerMoves } from './moves.ts'
import { Shell } from './process.ts'
import { type Complaint, ending, heal, safety } from './properties.ts'

export interface Result {
  readonly states: number
  /** The names of the limits that were met. */
  readonly excused: ReadonlySet<string>
  /** The first complaint that no limit excuses, with a shortest way to it. Null: all states were searched. */
  readonly violation: string | null
}

export function explore(cores: Cores, bounds: Bounds, limits = LIMITS): Result {
  const start = startOf(cores, bounds)
  const seen = new Set([start.key])
  /** For each state, in the order in which they were found: the state before it, and the number of the move. */
  const [parents, choices] = [[0], [0]]
  const excused = new Set<string>()
  const ended = new Set<string>()
  const isExcused = (complaint: Complaint) => {
    const name = Object.keys(limits).find((each) => limits[each]?.(complaint))
    if (name !== undefined) excused.add(name)
    return name !== undefined
  }
  let index = -1
  for (let level = [start]; level.length > 0; ) {
    const next: Cluster[] = []
    for (const cluster of level) {
      index += 1
      const unsafe = [...safety(cluster)]
      const complaints = unsafe.length > 0 ? unsafe : complaintsAtEnd(cluster, ended)
      const complaint = complaints.find((each) => !isExcused(each))
      if (complaint !== undefined) {
        const way: number[] = []
        for (let at = index; at > 0; at = parents[at] ?? 0) way.unshift(choices[at] ?? 0)
        return { states: seen.size, excused, violation: tell(start, bounds, way, complaint) }
      }
      if (unsafe.length > 0) continue
      for (const [choice, [, after]] of successorsOf(cluster, bounds).entries()) {
        const { size } = seen
        if (seen.add(after.key).size === size) continue
        parents.push(index)
        choices.push(choice)
        next.push(after)
      }
    }
    level = next
  }
  return { states: seen.size, excused, violation: null }
}

function startOf(cores: Cores, { participants, crashes, mishaps, disks, isNew }: Bounds): Cluster {
  const shell = new Shell(cores, ['n1', 'n2', 'n3'].slice(0, participants))
  const cluster = new Cluster(shell, { crashes, mishaps, disks })
  for (const slot of [...cluster.participants, MAIN]) cluster.boot(slot, shell.empty)
  if (isNew) return cluster
  heal(cluster)
  cluster.begin(MAIN)
  heal(cluster)
  return cluster
}

/** Every state leads to one without messages in flight, so it is enough to heal those. */
function complaintsAtEnd(cluster: Cluster, ended: Set<string>): Complaint[] {
  if (!cluster.isQuiet) return []
  const copy = cluster.copy()
  copy.left = { crashes: 0, mishaps: 0, disks: 0 }
  copy.story = copy.shell.values.once(cluster.story, 'ended', () =>
    copy.shell.values.intern({ ...cluster.story, shelf: {} }),
  )
  const { size } = ended
  return ended.add(copy.key).size === size ? [] : [...ending(copy)]
}

function successorsOf(cluster: Cluster, bounds: Bounds): (readonly [string, Cluster])[] {
  const successors: (readonly [string, Cluster])[] = []
  offerMoves(cluster, bounds, (text, change, cost) => {
    if (cost !== undefined && cluster.left[cost] === 0) return
    const after = cluster.copy()
    if (cost !== undefined) after.left = { ...after.left, [cost]: after.left[cost] - 1 }
    change(after)
    successors.push([text, after])
  })
  return successors
}

function tell(
  start: Cluster,
  bounds: Bounds,
  way: readonly number[],
  complaint: Complaint,
): string {
  const { kind, cluster: found, slot, transactionId = '' } = complaint
  const about = [slot === undefined ? '' : found.nameOf(slot), transactionId, found.error]
  const lines = [[kind, ...about.filter(Boolean)].join(': ')]
  let cluster = start
  for (const choice of way) {
    const [text = '', after = cluster] = successorsOf(cluster, bounds)[choice] ?? []
    lines.push(text)
    cluster = after
  }
  return [...lines, 'The faults stop, and a client begins one more transaction.'].join('\n  ')
}

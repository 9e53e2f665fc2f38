import { RUN_DOCTOR } from '../../common/run-doctor.ts'
import type { Member } from '../raft/messages.ts'
import type { Survivor } from './survivor.ts'

/** Describes for people what a disk holds. */
export function survivorText(survivor: Survivor): string {
  const { machine, last, configuration } = survivor
  const { voters, learners } = configuration
  const rows = [
    ['cluster', survivor.clusterId || 'without a name'],
    ['term', survivor.term],
    ['last entry', `index ${last.index} of term ${last.term}`],
    ['snapshot', survivor.snapshotIndex === 0 ? 'none' : `up to index ${survivor.snapshotIndex}`],
    ['voters', listed(voters)],
    ['learners', listed(learners)],
    ['queue', `${machine.size} tracks`],
    ['history', `${machine.historySize} tracks`],
    ['sessions', machine.sessionCount],
    ['state', machine.stateHash()],
  ]
  const lines = rows.map(([name, value]) => `  ${String(name).padEnd(10)}  ${value}\n`)
  return `Node ${survivor.nodeId}, ${survivor.directory}, with its whole log applied:\n${lines.join('')}`
}

/** Warnings, one sentence on each line. */
export function warningsText({ nodeId, configuration, divergence, recovering }: Survivor): string {
  const warnings: string[] = []
  if (recovering) {
    warnings.push(
      'It had lost its disk before and had not caught up: writes that it confirmed may be missing.',
    )
  }
  if (!configuration.voters.some(({ id }) => id === nodeId)) {
    warnings.push('It was no voter of its cluster: the disks of the voters may hold more.')
  }
  if (divergence !== null) {
    warnings.push(
      `Its state differs from its leader's at index ${divergence.index}: take another disk if there is one.`,
    )
  }
  return warnings.map((warning) => `Warning: ${warning}\n`).join('')
}

/** Says what to do next, and what may be lost by it. */
export function adviceText({ last }: Survivor): string {
  return `
Nothing was changed. If a majority of the voters can still be started, start them instead.
Otherwise run this program on every disk that is left, and compare the last entries. Recover the disk whose
last entry has the highest term. If several have the same term, take the one with the highest index.
Here: term ${last.term}, index ${last.index}.

Acknowledged writes that are only on the lost disks are gone. Nobody can know whether there are any.
All writes in this log take effect, even if they were never acknowledged.

To make this node the only member of a new cluster, run this program again with --i-understand. The new
cluster refuses all other disks of the old one, so the other nodes can come back only with empty disks.
`
}

export function doneText(nodeId: number, clusterId: string, kept: string): string {
  return `
Node ${nodeId} is the only member of the new cluster ${clusterId}. The old data are in ${kept}
Start the node. The other nodes join it when they start with empty disks. ${RUN_DOCTOR}
`
}

export function restoredText(nodeId: number, clusterId: string, tracks: number): string {
  return `Node ${nodeId} is the only member of the new cluster ${clusterId}, with a queue of ${tracks} tracks.
Start it first, or together with the others. They join it by themselves if their disks are empty.
`
}

/** "1 track", "2 tracks". */
export function counted(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`
}

function listed(members: readonly Member[]): string {
  return members.map(({ id, address }) => `${id}=${address}`).join(' ') || 'none'
}

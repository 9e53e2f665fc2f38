import { mkdir, readdir } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { openDataDirectory } from '../../common/disk/data-directory.ts'
import { renameDurably, syncDirectory } from '../../common/disk/durable-file.ts'
import { nodeFileSystem } from '../../common/disk/file-system.ts'
import { writeIdentity } from '../../common/disk/identity.ts'
import {
  type Inventory,
  type LocalNode,
  Refusal,
  type RepairOptions,
  type RepairPlan,
  type Step,
} from '../../common/operator/maintenance.ts'
import { type RaftConfig, readRaftConfig } from '../server/config.ts'
import { isBefore } from '../shell/rollback-detector.ts'
import { dataFolder, switchDataFolder, unusedDataFolder } from '../shell/storage/data-folder.ts'
import { emptyDisk } from '../shell/storage/identity.ts'
import { readOnlyFileSystem } from '../shell/storage/read-only.ts'
import { damageOf, findDamage } from '../shell/storage/verify.ts'
import {
  type ClusterState,
  clustersOf,
  defectOf,
  type Holder,
  isAboutToBeginEmpty,
  isExpected,
  isIndispensable,
} from './assessment.ts'
import { recoverInto } from './command.ts'
import { readAnyNode } from './replica-facts.ts'
import { counted, joined } from './report.ts'
import { type NodeView, namesOf, sharedSettings, survey } from './survey.ts'

/** A repair without its execution. `write` fills an empty data folder, and says what it has done. */
interface Repair extends Pick<RepairPlan, 'actions' | 'losses'> {
  readonly next: readonly Step[]
  write(folder: string, directory: string): Promise<string>
}

const KEEPS_ASIDE = 'The old content of the disk is kept in a folder before-repair-N.'

/** See `Maintenance.planRepair`. */
export async function planRepair(
  inventory: Inventory,
  node: LocalNode,
  { from }: RepairOptions,
): Promise<RepairPlan> {
  const config = readRaftConfig(node.env)
  const views = await survey(inventory)
  const view = views.find(({ name }) => name === node.name)
  if (view === undefined) throw new Refusal(`${node.name} is no node of the music.`)
  const repair = chooseRepair(inventory, await withDamage(view, config), views, config, from)
  if (repair === null) {
    const next: Step[] = view.status === null ? [{ do: 'start', nodes: [node.name] }] : []
    return { actions: [], losses: [], stop: [], execute: async () => ({ done: [], next }) }
  }
  return {
    actions: [...repair.actions, KEEPS_ASIDE],
    losses: repair.losses,
    stop: view.status === null ? [] : [node.name],
    execute: async () => {
      await using data = await openDataDirectory(config.DATA_DIR, `the repair of ${node.name}`)
      // Until the switch, the disk is as it was. After it, the repair has taken effect.
      const folder = await unusedDataFolder(data.path)
      const done = await repair.write(folder, data.path)
      await switchDataFolder(folder)
      const kept = await keepAside(data.path, basename(folder))
      return {
        done: kept === null ? [done] : [done, `The old content is in ${kept}.`],
        next: repair.next,
      }
    },
  }
}

/** A running node does not notice that its files were damaged. */
async function withDamage(view: NodeView, { DATA_DIR }: RaftConfig): Promise<NodeView> {
  const { status } = view
  if (status === null || status.clusterId === '') return view
  const why = await dataFolder(DATA_DIR, readOnlyFileSystem(nodeFileSystem)).then(
    (folder) => findDamage(folder, () => status.lastApplied),
    (error: Error) => damageOf(error),
  )
  return why === '' ? view : { ...view, disk: { kind: 'damaged', why } }
}

/** null: the node needs no repair. Throws Refusal. */
function chooseRepair(
  inventory: Inventory,
  view: NodeView,
  views: readonly NodeView[],
  config: RaftConfig,
  from: string | null,
): Repair | null {
  const { name, disk } = view
  if (disk?.kind === 'unusable')
    throw new Refusal(`The disk of ${name} cannot be used. ${disk.why}`)
  if (from !== null && from !== name) {
    throw new Refusal(
      `A music node gets its data from the leader, not from ${from}. After a lost majority, name the repaired node itself as the source, to go on with its disk.`,
    )
  }
  const [cluster] = clustersOf(views)
  const defect = defectOf(view, cluster)
  if (cluster === undefined) {
    if (defect !== null) return emptying(view, views)
    if (!isAboutToBeginEmpty(views)) return null
    throw new Refusal(`No readable disk holds the music, so ${name} has nothing to copy.`, [
      { do: 'inspect', node: name },
    ])
  }
  if (cluster.majority !== 'present') {
    const own = cluster.holders.find((holder) => holder.name === name)
    const { best } = cluster
    const isBest = own !== undefined && (own === best || !isBehind(own, best))
    if (own !== undefined && own.facts.last.index > 0 && (isBest || from === name)) {
      return recovering(own, cluster, config)
    }
    if (best.facts.last.index > 0 && (cluster.majority === 'lost' || defect === null)) {
      const start: Step = { do: 'start', nodes: cluster.unknown.map((id) => `raft-node${id}`) }
      throw new Refusal(
        `The music has no majority, and ${best.name} holds more than ${name}, so the repair begins there.`,
        cluster.majority === 'lost' ? [{ do: 'repair', node: best.name }] : [start],
      )
    }
    if (cluster.majority === 'lost') return emptying(view, views)
  }
  const isMember = isExpected(cluster, view.id)
  if (defect === null && isMember) return null
  const { best, voters } = cluster
  if (best.name === name && voters.join() === `${view.id}`) return recovering(best, cluster, config)
  if (isIndispensable(cluster, view)) {
    throw new Refusal(`Without ${name} the music has no majority, so the other nodes come first.`, [
      { do: 'inspect', node: name },
    ])
  }
  const refill = refilling(view, cluster, config)
  return isMember ? refill : { ...refill, next: [...refill.next, addStep(inventory, view)] }
}

function isBehind({ facts }: Holder, { facts: best }: Holder): boolean {
  return isBefore(facts.last, best.last) || (facts.diverged && !best.diverged)
}

/** The node starts like one with an empty disk. But it knows its cluster, so it never begins another. */
function refilling(view: NodeView, cluster: ClusterState, config: RaftConfig): Repair {
  const { name, facts } = view
  const defect = defectOf(view, cluster)
  const losses: string[] = []
  if (defect?.code === 'lost-writes') losses.push(`${defect.text}. This repair accepts that.`)
  if (facts?.hasWrites === true && facts.clusterId !== cluster.id) {
    losses.push(
      `${name} holds ${counted(facts.tracks, 'track')} of cluster ${facts.clusterId}. Writes that only that cluster has acknowledged are lost.`,
    )
  }
  return {
    actions: [
      `${defect?.text ?? `${name} is no member of the cluster`}.`,
      `${name} gets an empty disk of cluster ${cluster.id}. When it runs, the leader sends it all data, and then it votes.`,
    ],
    losses,
    next: [{ do: 'start', nodes: [name] }],
    write: async (folder) => {
      const { id, initialConfiguration } = config
      const joining = { hasBegun: true, lostDisk: true, cluster: cluster.id, initialConfiguration }
      await writeIdentity(folder, { ...emptyDisk(id), ...joining })
      return `${name} has an empty disk, which the leader fills when the node runs.`
    },
  }
}

/** The way out of a lost majority. */
function recovering(own: Holder, cluster: ClusterState, config: RaftConfig): Repair {
  const { name, facts } = own
  const { able, voters, unknown, best } = cluster
  const losses = [
    `Only ${able.length} of the ${voters.length} voters are known to have their data. Acknowledged writes after entry ${facts.last.index} that only the other disks held are lost, and nobody can tell whether there are any.`,
  ]
  if (cluster.majority === 'unknown') {
    const names = joined(unknown.map((id) => `raft-node${id}`))
    losses.push(
      `The disks of ${names} cannot be seen from here and may hold more. If these nodes can be started, start them instead.`,
    )
  }
  if (isBehind(own, best)) {
    losses.push(
      `${best.name} holds more: entry ${best.facts.last.index} of term ${best.facts.last.term}. What only it has is lost.`,
    )
  }
  return {
    actions: [
      `${name} becomes the only member of a new cluster, with its log up to entry ${facts.last.index} of term ${facts.last.term}.`,
      'The other nodes join that cluster when they have been repaired too.',
    ],
    losses,
    next: [{ do: 'start', nodes: [name] }],
    write: async (folder, directory) => {
      const survivor = await readAnyNode(directory)
      if (survivor?.clusterId !== cluster.id) {
        throw new Refusal(`The disk of ${name} has changed.`, [{ do: 'repair', node: name }])
      }
      const clusterId = await recoverInto(folder, survivor, config)
      return `${name} is the only member of the new cluster ${clusterId}, with ${counted(survivor.machine.size, 'queued track')}.`
    },
  }
}

/** No node is known to have data. */
function emptying({ name }: NodeView, views: readonly NodeView[]): Repair {
  const unseen = views.filter(({ status, disk }) => status === null && disk === null)
  const unless =
    unseen.length === 0 ? '' : `, unless ${joined(namesOf(unseen))} still can be started`
  return {
    actions: [`${name} gets an empty disk.`],
    losses: [`No readable disk holds the music. All that is in no backup is lost${unless}.`],
    // Started nodes would begin an empty cluster, though there may be a backup.
    next: [unseen.length === 0 ? { do: 'inspect', node: name } : { do: 'start', nodes: [name] }],
    write: async () => `${name} has an empty disk.`,
  }
}

/** The command that makes a node a voter. */
export function addStep(inventory: Inventory, { id, name }: NodeView): Step {
  const configured = sharedSettings(inventory)?.members.find((member) => member.id === id)
  const address = configured?.address ?? `${name}:50050`
  return { do: 'client', words: ['--timeout', '60s', 'member', 'add', `${id}`, address, '--voter'] }
}

/** Moves the data that are no longer in use into a new folder, and resolves with its path. null: there are none. */
async function keepAside(directory: string, inUse: string): Promise<string | null> {
  const names = await readdir(directory)
  const ofPictures = names.includes('identity.json')
  const old = names
    .filter((name) => name !== inUse && !/^(LOCK|current|lost\+found|before-.*)$/.test(name))
    .filter((name) => ofPictures || name.startsWith('data-'))
  if (old.length === 0) return null
  const numbers = names.map((name) => Number(/^before-repair-(\d+)$/.exec(name)?.[1] ?? 0))
  const kept = join(directory, `before-repair-${Math.max(...numbers) + 1}`)
  await mkdir(kept)
  for (const name of old) await renameDurably(join(directory, name), join(kept, name))
  await syncDirectory(directory)
  return kept
}

import { once } from 'node:events'
import { cp, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Installation } from './installation.ts'

export const PARTICIPANTS = ['grpc-node1', 'grpc-node2', 'grpc-node3']
export const MUSIC = [1, 2, 3, 4, 5].map((id) => `raft-node${id}`)
export const ALL = ['http-node1', ...PARTICIPANTS, ...MUSIC]
/** As in the stack files. */
const MACHINES = [
  ['http-node1', 'grpc-node1', 'raft-node1', 'raft-node4'],
  ['grpc-node2', 'raft-node2', 'raft-node5'],
  ['grpc-node3', 'raft-node3'],
]

export interface Scene {
  readonly at: Installation
  /** The folder with an old copy of every disk. */
  readonly copies: string
  /** Only the backup will be left, so a repair must not accept the loss of everything. */
  readonly isAllGone: boolean
  /** A whole number from 0 to `below` - 1. */
  draw(below: number): number
}

/** Kills some nodes and harms their disks. Resolves with these nodes. */
type Disaster = (scene: Scene) => Promise<readonly string[]>

export const DISASTERS: Readonly<Record<string, Disaster>> = {
  'an empty disk': (scene) => harm(scene, oneOfEach(scene), empty),
  'an old disk': (scene) => harm(scene, oneOfEach(scene), old),
  'a damaged disk': (scene) => harm(scene, oneOfEach(scene), damage),
  'two swapped disks': async (scene) => {
    const nodes = some(scene, ALL, 2)
    await scene.at.order('kill', nodes)
    const [a = '', b = ''] = nodes.map((node) => join(scene.at.data, node))
    const between = join(scene.at.folder, 'swapped')
    for (const [from, to] of [
      [a, between],
      [b, a],
      [between, b],
    ] as const) {
      await rename(from, to).catch(() => undefined) // an earlier disaster has taken it
    }
    return nodes
  },
  'a lost machine': (scene) => harm(scene, MACHINES[scene.draw(3)] ?? [], empty),
  'a lost majority': (scene) => harm(scene, some(scene, MUSIC, 3 + scene.draw(2)), empty),
  'everything lost but a backup': (scene) => harm(scene, ALL, empty),
  'all disks are copies': (scene) => harm(scene, ALL, old),
  'a repair that is killed': async (scene) => {
    const nodes = await harm(
      scene,
      oneOfEach(scene).filter((node) => node !== 'http-node1'),
      damage,
    )
    for (const node of nodes) {
      const { child, done } = scene.at.spawn([
        'repair',
        node,
        scene.isAllGone ? '--yes' : '--i-understand',
      ])
      await Promise.race([once(child.stdout, 'data'), done])
      await sleep(scene.draw(60))
      child.kill('SIGKILL')
      await done
    }
    return nodes
  },
}

async function harm(
  scene: Scene,
  nodes: readonly string[],
  how: (disk: string, copy: string) => Promise<void>,
): Promise<readonly string[]> {
  await scene.at.order('kill', nodes)
  for (const node of nodes) await how(join(scene.at.data, node), join(scene.copies, node))
  return nodes
}

function empty(disk: string): Promise<void> {
  return rm(disk, { recursive: true, force: true })
}

async function old(disk: string, copy: string): Promise<void> {
  await empty(disk)
  await cp(copy, disk, { recursive: true })
}

/** Changes a byte near the beginning of every log. A change in the last record could be a torn write. */
async function damage(disk: string): Promise<void> {
  const names = await readdir(disk, { recursive: true }).catch(() => [])
  for (const name of names.filter((each) => each.endsWith('.log'))) {
    const bytes = await readFile(join(disk, name))
    if (bytes.length > 100) bytes.writeUInt8((bytes.readUInt8(100) + 1) % 256, 100)
    await writeFile(join(disk, name), bytes)
  }
}

/** The clusters are independent, so one disaster tries both. */
function oneOfEach(scene: Scene): readonly string[] {
  return [...some(scene, ['http-node1', ...PARTICIPANTS], 1), ...some(scene, MUSIC, 1)]
}

function some({ draw }: Scene, nodes: readonly string[], count: number): readonly string[] {
  const left = [...nodes]
  return Array.from({ length: count }, () => left.splice(draw(left.length), 1)).flat()
}

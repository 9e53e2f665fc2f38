import assert from 'node:assert/strict'
import { rename } from 'node:fs/promises'
import { join } from 'node:path'
import { MUSIC_NODES, PICTURE_NODES } from '../support/situations.ts'
import { damageLogs, emptyDisk, replaceDisk } from './disks.ts'
import { type Installation, killedAtStep } from './installation.ts'

export const PARTICIPANTS = PICTURE_NODES.slice(1)
export const ALL = [...PICTURE_NODES, ...MUSIC_NODES]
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
  /** No other disaster came before. */
  readonly isFirst: boolean
  /** A whole number from 0 to `below` - 1. */
  draw(below: number): number
}

/** Kills some nodes and harms their disks. Resolves with these nodes. */
type Disaster = (scene: Scene) => Promise<readonly string[]>

/** What goes beyond one or two troubled nodes of `situations.ts`. */
export const DISASTERS: Readonly<Record<string, Disaster>> = {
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
  'a lost machine': (scene) => harm(scene, MACHINES[scene.draw(3)] ?? [], emptyDisk),
  'a lost majority': (scene) => harm(scene, some(scene, MUSIC_NODES, 3 + scene.draw(2)), emptyDisk),
  'everything lost but a backup': (scene) => harm(scene, ALL, emptyDisk),
  'all disks are copies': (scene) => harm(scene, ALL, replaceDisk),
  'a repair that is killed': async (scene) => {
    const chosen = [...some(scene, PARTICIPANTS, 1), ...some(scene, MUSIC_NODES, 1)]
    const nodes = await harm(scene, chosen, damageLogs)
    for (const node of nodes) {
      const words = ['repair', node, scene.isAllGone ? '--yes' : '--i-understand']
      const { code, text } = await scene.at.run(words, {
        env: killedAtStep(1 + scene.draw(node.startsWith('raft') ? 7 : 20)),
      })
      // After another disaster it may refuse, or have fewer steps.
      if (scene.isFirst) assert.equal(code, null, `it was not killed:\n${text}`)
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

function some({ draw }: Scene, nodes: readonly string[], count: number): readonly string[] {
  const left = [...nodes]
  return Array.from({ length: count }, () => left.splice(draw(left.length), 1)).flat()
}

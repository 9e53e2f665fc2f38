import assert from 'node:assert/strict'
import { cp } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { Random } from '../../lab/world/random.ts'
import { ALL, DISASTERS, MUSIC, PARTICIPANTS, type Scene } from './disasters.ts'
import { Installation } from './installation.ts'
import { Operator } from './operator.ts'
import { missing, write } from './users.ts'

const CLUSTERS = ['2pc', 'raft'] as const
/** The nodes write down what they know about the disks of the others within this time. */
const KNOWN_DISKS_MS = 2500

/**
 * Fills both clusters, lets one or two disasters happen, and runs only the commands that are printed, until `doctor`
 * reports health. Then checks what is left. The seed chooses the disasters; the timing of the processes is real.
 */
export async function drill(seed: number): Promise<void> {
  await using at = await Installation.create()
  const random = new Random(seed, 'drill')
  const draw = (below: number) => random.below(below)
  const kinds = Object.keys(DISASTERS)
  // Consecutive seeds go through all kinds.
  const chosen = [seed, ...(draw(2) === 0 ? [] : [draw(kinds.length)])].map(
    (each) => kinds[each % kinds.length] ?? '',
  )
  const isAllGone = chosen.includes('everything lost but a backup')
  try {
    await play({ at, draw, isAllGone, copies: join(at.folder, 'copies') }, chosen)
  } catch (error) {
    const end = at.transcript.join('').slice(-Number(process.env['DRILL_TRANSCRIPT'] ?? 8000))
    console.error(`${end}\n\nTo repeat it: DRILL_SEEDS=${seed} npm test -- drill/few-seeds`)
    throw new Error(`seed ${seed} (${chosen.join(', ')}): ${error}`, { cause: error })
  }
}

async function play(scene: Scene, disasters: readonly string[]): Promise<void> {
  const { at, draw, copies, isAllGone } = scene
  const fill = async (period: string) => {
    const names = [1, 2, 3].map((each) => `${period}-${each}`)
    await Promise.all(
      CLUSTERS.map(async (cluster) => {
        for (const name of names) await write(at, cluster, name)
      }),
    )
    return names
  }
  const backup = join(at.folder, 'backup.tar')
  await at.start()
  const copied = await fill('before-the-copies')
  await sleep(KNOWN_DISKS_MS)
  // A temporary file may be gone before it is copied.
  const options = { recursive: true, filter: (path: string) => !path.endsWith('.tmp') }
  for (const node of ALL) await cp(join(at.data, node), join(copies, node), options)
  const saved = await fill('before-the-backup')
  await at.succeed('backup', backup)
  const latest = await fill('after-the-backup')
  await sleep(KNOWN_DISKS_MS)

  const harmed = new Set<string>()
  for (const name of disasters) {
    at.transcript.push(`\n# ${name}\n`)
    for (const node of (await DISASTERS[name]?.(scene)) ?? []) harmed.add(node)
  }
  // Docker starts nodes again by itself. If all disks are empty, that begins new clusters, and no program can know better.
  if (draw(2) === 0 && !isAllGone) await at.order('start', [...harmed])

  const operator = new Operator(at, backup)
  await operator.heal()

  const survives = {
    '2pc': PARTICIPANTS.some((node) => !harmed.has(node)),
    raft: MUSIC.filter((node) => harmed.has(node)).length <= 2,
  }
  for (const cluster of CLUSTERS) {
    // The cases of "What no program can know" in docs/DISKS.md.
    const isUnknowable = disasters.includes('all disks are copies')
    const mayLose = !survives[cluster] && (operator.accepted.has(cluster) || isUnknowable)
    const later = operator.restored.has(cluster) ? saved : mayLose ? [] : [...saved, ...latest]
    assert.deepEqual(await missing(at, cluster, [...copied, ...later]), [], `${cluster} has lost`)
    await write(at, cluster, 'afterwards')
  }
}

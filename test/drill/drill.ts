import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { mkdir, rename } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { Random } from '../../lab/world/random.ts'
import { whyNoDisks } from '../support/disk-mount.ts'
import {
  describeSituation,
  drawSituation,
  MUSIC_NODES,
  PICTURE_NODES,
  type Situation,
} from '../support/situations.ts'
import { ALL, DISASTERS, PARTICIPANTS } from './disasters.ts'
import { copyDisk } from './disks.ts'
import { Installation } from './installation.ts'
import { Operator } from './operator.ts'
import { checkSurveys } from './survey-check.ts'
import { Troubles } from './troubles.ts'
import { type ClusterName, missing, write } from './users.ts'

const CLUSTERS = ['2pc', 'raft'] as const
/** The nodes write down what they know about the disks of the others within this time. */
const KNOWN_DISKS_MS = 2500

type Draw = (below: number) => number

/** What the clusters have acknowledged, and where its copies are. */
interface Past {
  readonly copies: string
  readonly backup: string
  /** The names that were written before the copies, before the backup, and after it. */
  readonly copied: readonly string[]
  readonly saved: readonly string[]
  readonly latest: readonly string[]
}

/**
 * Fills both clusters, harms them, and does only what is printed, until `doctor` reports health. Then checks what is
 * left. Every third seed draws larger disasters, and the others a situation for each half. The timing is real.
 */
export async function drill(seed: number): Promise<void> {
  const random = new Random(seed, 'drill')
  const draw = (below: number) => random.below(below)
  const again = `DRILL_SEEDS=${seed} npm test -- drill/few-seeds`
  if (seed % 3 !== 0) return drillSituation(await drawBoth(draw), again)
  const kinds = Object.keys(DISASTERS)
  // Consecutive seeds go through all kinds.
  const chosen = [seed / 3, ...(draw(2) === 0 ? [] : [draw(kinds.length)])].map(
    (each) => kinds[each % kinds.length] ?? '',
  )
  await withInstallation(chosen.join(', '), again, (at) => playDisasters(at, chosen, draw))
}

/** Also checks that the real surveys describe the situation as the models expect. */
export function drillSituation(situation: Situation, again = ''): Promise<void> {
  return withInstallation(describeSituation(situation), again, async (at) => {
    await using troubles = new Troubles(at, situation)
    const foreign = join(at.folder, 'foreign')
    if (troubles.nodesWith(({ disk }) => disk.endsWith('foreign')).length > 0) {
      await runEarlierClusters(at, foreign)
    }
    await troubles.prepare()
    if (troubles.nodesWith(({ disk }) => disk === 'damaged-snapshot').length > 0) {
      at.settings['SNAPSHOT_ENTRIES'] = '4'
    }
    const past = await fill(at)
    await troubles.bringAbout({ copies: past.copies, foreign })
    await checkSurveys(at, situation)
    const operator = new Operator(at, past.backup, troubles)
    await operator.heal()
    const harmed = troubles.nodesWith(({ disk }) => !['sound', 'read-only', 'full'].includes(disk))
    await checkKept(at, past, operator, new Set(harmed), false)
  })
}

/** Only root can make a disk full or read-only. */
async function drawBoth(draw: Draw): Promise<Situation> {
  const canMount = (await whyNoDisks()) === null
  for (;;) {
    const situation = {
      ...drawSituation(PICTURE_NODES, 1 + draw(2), draw),
      ...drawSituation(MUSIC_NODES, 1 + draw(2), draw),
    }
    const mounts = Object.values(situation).some(({ disk }) => ['full', 'read-only'].includes(disk))
    if (canMount || !mounts) return situation
  }
}

async function playDisasters(at: Installation, names: readonly string[], draw: Draw) {
  const isAllGone = names.includes('everything lost but a backup')
  const past = await fill(at)
  const harmed = new Set<string>()
  for (const name of names) {
    at.transcript.push(`\n# ${name}\n`)
    const nodes = await DISASTERS[name]?.({
      at,
      draw,
      isAllGone,
      isFirst: harmed.size === 0,
      copies: past.copies,
    })
    for (const node of nodes ?? []) harmed.add(node)
  }
  // Docker starts nodes again by itself. If all disks are empty, that begins new clusters, and no program can know better.
  const hasMusic = MUSIC_NODES.some((node) => existsSync(join(at.data, node)))
  if (draw(2) === 0 && !isAllGone && hasMusic) await at.order('start', [...harmed])
  const operator = new Operator(at, past.backup)
  await operator.heal()
  await checkKept(at, past, operator, harmed, names.includes('all disks are copies'))
}

async function withInstallation(
  title: string,
  again: string,
  play: (at: Installation) => Promise<void>,
): Promise<void> {
  await using at = await Installation.create()
  try {
    await play(at)
  } catch (error) {
    const end = at.transcript.join('').slice(-Number(process.env['DRILL_TRANSCRIPT'] ?? 8000))
    console.error(`${title}\n${end}${again && `\n\nTo repeat it: ${again}`}`)
    throw new Error(`${title}: ${error}`, { cause: error })
  }
}

async function writeBoth(at: Installation, period: string): Promise<readonly string[]> {
  const names = [1, 2, 3].map((each) => `${period}-${each}`)
  await Promise.all(
    CLUSTERS.map(async (cluster) => {
      for (const name of names) await write(at, cluster, name)
    }),
  )
  return names
}

/** Leaves the disks of other clusters in `folder`. */
async function runEarlierClusters(at: Installation, folder: string): Promise<void> {
  await at.start()
  await writeBoth(at, 'foreign')
  await at.stop()
  await mkdir(folder)
  for (const node of ALL) await rename(join(at.data, node), join(folder, node))
}

async function fill(at: Installation): Promise<Past> {
  const [copies, backup] = [join(at.folder, 'copies'), join(at.folder, 'backup.tar')]
  await at.start()
  const copied = await writeBoth(at, 'before-the-copies')
  await sleep(KNOWN_DISKS_MS)
  for (const node of ALL) await copyDisk(join(at.data, node), join(copies, node))
  const saved = await writeBoth(at, 'before-the-backup')
  await at.succeed('backup', backup)
  const latest = await writeBoth(at, 'after-the-backup')
  await sleep(KNOWN_DISKS_MS)
  return { copies, backup, copied, saved, latest }
}

/** `isUnknowable`: a case of "What no program can know" in docs/WRONG-DISKS.md. */
async function checkKept(
  at: Installation,
  { copied, saved, latest }: Past,
  operator: Operator,
  harmed: ReadonlySet<string>,
  isUnknowable: boolean,
): Promise<void> {
  const survives: Record<ClusterName, boolean> = {
    '2pc': PARTICIPANTS.some((node) => !harmed.has(node)),
    raft: MUSIC_NODES.filter((node) => harmed.has(node)).length <= 2,
  }
  for (const cluster of CLUSTERS) {
    const mayLose = !survives[cluster] && (operator.accepted.has(cluster) || isUnknowable)
    const isRestored = !survives[cluster] && operator.restored.has(cluster)
    const later = isRestored ? saved : mayLose ? [] : [...saved, ...latest]
    assert.deepEqual(await missing(at, cluster, [...copied, ...later]), [], `${cluster} has lost`)
    await write(at, cluster, 'afterwards')
  }
}

import { copyFile, rename } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { syncDirectory } from '../../common/disk/durable-file.ts'
import {
  type Inventory,
  type LocalNode,
  Refusal,
  type RepairPlan,
  type Step,
} from '../../common/operator/maintenance.ts'
import { replaceContent } from '../participant/new-state.ts'
import { BlobStore } from '../participant/pictures/blob-store.ts'
import type { Picture } from '../protocol/participant-records.ts'
import { type ParticipantSnapshot, ParticipantState } from '../protocol/participant-state.ts'
import { areComparable, commitsOf, type Holding } from '../shell/shortfall.ts'
import { makeKeptFolder } from '../shell/storage/replacement.ts'
import { type ByteSource, bytesFrom, copyState, storeSound } from './copy.ts'
import { directoryOf } from './local-disk.ts'
import { bytesOnDisk, pathOfBlob } from './local-pictures.ts'
import { snapshotOf } from './peers.ts'
import { diskPlan, KEEP_ASIDE, keptIn, NO_REPAIR, resumption } from './repair-disk.ts'
import {
  isComplete,
  ranked,
  type SeenParticipant,
  type Survey,
  withParticipants,
} from './survey.ts'
import { damagedAmong } from './verify-copies.ts'
import { count, defectOf, some } from './words.ts'

/** The repair of one participant. */
interface Repair extends Survey {
  readonly inventory: Inventory
  readonly node: LocalNode
  readonly own: SeenParticipant
  readonly others: readonly SeenParticipant[]
}

type Known = SeenParticipant & { readonly holding: Holding }

export async function planParticipantRepair(
  inventory: Inventory,
  seen: Survey,
  node: LocalNode,
  from: string | null,
): Promise<RepairPlan> {
  const own = seen.participants.find(({ name }) => name === node.name)
  if (own === undefined) throw new Refusal(`${node.name} is no participant.`)
  const others = seen.participants.filter((each) => each !== own)
  const repair = { ...seen, inventory, node, own, others }
  const resumed = resumption(node, own)
  if (resumed !== null) return resumed
  if (own.runs && own.report === null) {
    const actions = [`${node.name} does not answer, so its disk is examined when it has stopped.`]
    return { ...NO_REPAIR, actions, stop: [node.name] }
  }
  if (from === null && isComplete(own)) return planMending(repair)
  return planCopy(repair, from === null ? bestSource(repair) : namedSource(repair, from))
}

function namedSource({ participants, own }: Repair, from: string): Known | null {
  const named = participants.find(({ name }) => name === from)
  if (named === undefined) {
    throw new Refusal(
      `${from} is none of the participants ${participants.map(({ name }) => name).join(', ')}.`,
    )
  }
  const [known = null] = ranked([named])
  if (named === own || named.report !== null) return known
  throw new Refusal(`${from} does not answer, so nothing can be copied from it.`, [
    { do: 'start', nodes: [from] },
  ])
}

/** The participant with the most, which may be this one. Null: no disk has anything. */
function bestSource({ coordinator, participants, own, others }: Repair): Known | null {
  const [best] = ranked(participants)
  if (best === undefined) {
    const unseen = others.filter(({ disk }) => disk === null).map(({ name }) => name)
    if (unseen.length === 0) return null
    const next: Step[] = [
      { do: 'start', nodes: unseen },
      ...unseen.map((node) => ({ do: 'inspect', node }) as const),
    ]
    throw new Refusal(
      `Nothing can be copied, because ${unseen.join(' and ')} did not answer.`,
      next,
    )
  }
  const [mine] = ranked([own])
  // Of several stale copies, the one that was repaired first need not be the newest.
  const isSameLog = coordinator.summary?.lastCommits.get(own.name)?.log === own.state?.lineage.log
  if (mine !== undefined && isSameLog && hasMoreCommits(mine, best)) return mine
  if (best === own) return best
  const source = ranked(participants).find((each) => each.report !== null && !hasMore(best, each))
  if (source !== undefined) return source
  if (mine !== undefined && !hasMore(best, mine)) return mine
  const canStart = !best.isOutdated && best.disk?.condition === 'sound'
  const step: Step = canStart
    ? { do: 'start', nodes: [best.name] }
    : { do: 'repair', node: best.name }
  throw new Refusal(
    `${best.name} has the most, and must run before ${own.name} can copy from it.`,
    [step],
  )
}

function hasMoreCommits({ holding: a }: Known, { holding: b }: Known): boolean {
  return areComparable(a, b) && commitsOf(a) > commitsOf(b) + b.inDoubt
}

/** Whether a copy of `b` would lack something that `a` has. */
function hasMore(a: Known, b: Known): boolean {
  if (hasMoreCommits(a, b) || (isComplete(a) && !isComplete(b))) return true
  if (hasMoreCommits(b, a) || (isComplete(b) && !isComplete(a))) return false
  return a.holding.pictures > b.holding.pictures
}

function sizeOf({ holding }: Known): string {
  const commits = holding.history === null ? '' : ` after ${count(commitsOf(holding), 'commit')}`
  return count(holding.pictures, 'picture') + commits
}

function* lossesOf(
  { coordinator, participants, own, others }: Repair,
  source: Known | null,
): Generator<string> {
  if (source === null) {
    yield 'No disk has the pictures, so all are lost. If you have a backup, restore it instead.'
    return
  }
  if (!isComplete(source)) {
    yield `The disk of ${source.name} ${defectOf(source)}. Uploads, deletes and likes that it lacks are lost, although they were acknowledged.`
  }
  for (const other of ranked(participants)) {
    // What only the repaired disk had is kept aside.
    const isAhead = other === own ? hasMoreCommits(other, source) : hasMore(other, source)
    if (isAhead)
      yield `${source.name} has less than ${other.name}: ${sizeOf(source)}, against ${sizeOf(other)}.`
  }
  const isVouchedFor =
    isComplete(source) &&
    !coordinator.isFenced &&
    coordinator.summary?.lastCommits.has(source.name) === true
  for (const { name, holding, disk } of isVouchedFor ? [] : others) {
    if (holding === null && disk === null)
      yield `${name} does not answer, and may have more than ${source.name}.`
  }
}

function planCopy(repair: Repair, source: Known | null): RepairPlan {
  const { inventory, node, own } = repair
  const defect = defectOf(own)
  const isOwn = source === null || source === own
  const actions = [
    ...(defect === null ? [] : [`The disk of ${node.name} ${defect}.`]),
    isOwn
      ? `${node.name} goes on with what it has (${source === null ? 'nothing' : sizeOf(source)}), as a new disk from which the others can copy.`
      : `${node.name} gets everything that ${source.name} holds (${sizeOf(source)}).`,
    ...(isOwn || beganEmpty(own)
      ? []
      : [`Pictures and likes that were put on ${node.name} alone are not in the copy.`]),
    ...(own.disk?.condition === 'empty' ? [] : [KEEP_ASIDE]),
  ]
  const losses = [...lossesOf(repair, source)]
  return diskPlan(node, own.runs, { actions, losses }, (directory) =>
    withParticipants(inventory, async (peers) => {
      const old = own.disk?.content ?? new ParticipantState(null)
      const onDisk = bytesOnDisk(directory, old)
      const spares = [onDisk, ...peers.sources(answering(repair)).map(bytesFrom)]
      const client = isOwn ? null : peers.named(source.name)
      const first = client === null ? onDisk : bytesFrom({ name: source?.name ?? '', client })
      const wanted = client === null ? old.snapshot() : await snapshotOf(client)
      let damaged: readonly string[] = []
      const { state, kept } = await replaceContent(directory, node.name, async (blobs) => {
        const copied = await copyState(wanted, [first, ...spares], blobs, (text) =>
          inventory.progress(text),
        )
        damaged = copied.damaged
        const local = beganEmpty(own) ? await picturesOnlyIn(old, wanted, onDisk, blobs) : []
        return { ...copied.state, pictures: [...copied.state.pictures, ...local] }
      })
      return [
        `${node.name} now has ${count(state.pictures.length, 'picture')}.`,
        ...stillDamaged(damaged),
        ...keptIn(kept),
      ]
    }),
  )
}

/** A disk that began empty has missed no delete of a picture that it has. So what only it has was put there on purpose. */
function beganEmpty({ holding, isOutdated, disk }: SeenParticipant): boolean {
  return holding?.lacksPictures === true && !isOutdated && disk?.condition !== 'foreign'
}

async function picturesOnlyIn(
  old: ParticipantState,
  wanted: ParticipantSnapshot,
  onDisk: ByteSource,
  blobs: BlobStore,
) {
  const taken = new Set([...wanted.pictures.map(([name]) => name), ...old.locks.keys()])
  const only: [string, Picture][] = []
  for (const [name, picture] of old.pictures) {
    const staged = taken.has(name) ? null : await storeSound(blobs, [onDisk], name, picture.sha256)
    if (staged !== null) only.push([name, { ...picture, ...staged }])
  }
  return only
}

function answering({ others }: Repair): readonly string[] {
  return others.filter(({ report }) => report !== null).map(({ name }) => name)
}

function stillDamaged(names: readonly string[]): readonly string[] {
  if (names.length === 0) return []
  return [
    `No participant that answers has a sound copy of ${some(names)}: upload again, or delete.`,
  ]
}

/** The log is sound and complete, so only files with a bad checksum are replaced. Nothing else changes. */
async function planMending(repair: Repair): Promise<RepairPlan> {
  const { inventory, node, own } = repair
  const { pictures, damaged } = await withParticipants(inventory, async (peers) => {
    const client = peers.named(node.name)
    const state = own.disk?.content ?? new ParticipantState(await snapshotOf(client))
    const { pictures } = state
    const source = own.runs
      ? bytesFrom({ name: node.name, client })
      : bytesOnDisk(directoryOf(node), state)
    const progress = (done: number) =>
      inventory.progress(`checked ${done} of ${pictures.size} pictures`)
    return { pictures, damaged: await damagedAmong([...pictures.keys()], source, progress) }
  })
  if (damaged.length === 0) return NO_REPAIR
  const actions = [
    `${node.name} has ${count(damaged.length, 'picture')} with a bad checksum (${some(damaged)}), and gets sound copies from the other participants.`,
    'The damaged files are kept in a folder before-refill-N.',
  ]
  return diskPlan(node, own.runs, { actions, losses: [] }, (directory) =>
    withParticipants(inventory, async (peers) => {
      const sources = peers.sources(answering(repair)).map(bytesFrom)
      const blobs = await BlobStore.open(directory)
      const kept = await makeKeptFolder(directory)
      const left: string[] = []
      for (const name of damaged) {
        const { blob = '', sha256 = '' } = pictures.get(name) ?? {}
        const staged = await storeSound(blobs, sources, name, sha256)
        if (staged === null) {
          left.push(name)
          continue
        }
        const path = pathOfBlob(directory, blob)
        await copyFile(path, join(kept, blob)).catch(() => undefined) // it may be gone, or unreadable
        await rename(pathOfBlob(directory, staged.blob), path)
        await syncDirectory(dirname(path))
      }
      const replaced = count(damaged.length - left.length, 'picture')
      return [
        `${node.name} has new copies of ${replaced}; the damaged files are in ${kept}.`,
        ...stillDamaged(left),
      ]
    }),
  )
}

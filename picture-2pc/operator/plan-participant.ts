import { areComparable, commitsOf } from '../shell/completeness.ts'
import {
  type AssessedParticipant,
  type Assessment,
  hasMore,
  INCOMPLETE,
  isBlank,
  mayHideDisk,
  type Source,
} from './assessment.ts'
import { runs } from './description.ts'
import {
  type Copy,
  hiddenNodes,
  ifGoneForGood,
  KEEP_ASIDE,
  misplacedDiskLoss,
  NEW_LOG_BYTES,
  NO_REPAIR,
  type Plan,
  type Repair,
  refusal,
  repair,
  stepsToHearFrom,
  withRoom,
} from './plan-parts.ts'
import { count, listed, some } from './words.ts'

/** A picture takes about this much in a checkpoint. */
export const ENTRY_BYTES = 400
/** A file may take this much more than its size. */
export const BLOCK_BYTES = 4096

export function planParticipant(
  cluster: Assessment,
  own: AssessedParticipant,
  from: string | null,
): Plan {
  if ((from ?? own.name) === own.name && own.defect === null) return planMending(cluster, own)
  const source = from === null ? bestSource(cluster, own) : namedSource(cluster, own, from)
  if (source !== null && 'kind' in source) return source
  return withRoom(own, roomFor(own, source), planCopy(cluster, own, source, from !== null))
}

/** Whether a repair of `own`, which runs where its disk is, can read from `other`. */
export function canRead(own: AssessedParticipant, other: AssessedParticipant): boolean {
  const areTogether = own.directory !== null && other.directory !== null
  return other === own || other.process === 'answers' || areTogether
}

/** Null: no disk has anything. */
function bestSource(cluster: Assessment, own: AssessedParticipant): Source | Plan | null {
  const { sources, participants } = cluster
  const [best] = sources
  const code = own.defect?.code ?? ''
  const sentence = `The disk of ${own.name} ${own.defect?.why}.`
  if (best === undefined) {
    const hidden = participants.filter((each) => each.isHidden && each !== own)
    if (hidden.length === 0) return null
    return refusal(
      code,
      `${sentence} Nothing can be copied, because ${listed(hidden)} did not answer.`,
      stepsToHearFrom(cluster, hiddenNodes(cluster)),
      [ifGoneForGood(hidden, { do: 'repair', node: own.name, from: own.name })],
    )
  }
  const isAsGood = (each: Source) => each.incomplete === best.incomplete && !hasMore(best, each)
  const source = sources.find((each) => canRead(own, each) && isAsGood(each))
  if (source !== undefined) return source
  const text = `${sentence} ${best.name} has the most, and must run before ${own.name} can copy from it.`
  return refusal(code, text, stepsToHearFrom(cluster, [best]))
}

function namedSource(
  cluster: Assessment,
  own: AssessedParticipant,
  from: string,
): Source | Plan | null {
  const { participants, sources } = cluster
  const refuse = refusal.bind(null, 'no-source')
  const named = participants.find(({ name }) => name === from)
  if (named === undefined) {
    const names = participants.map(({ name }) => name).join(', ')
    return refuse(`${from} is none of the participants ${names}.`, [])
  }
  const source = sources.find((each) => each === named)
  if (source !== undefined && canRead(own, source)) return source
  if (named.isHidden || source !== undefined) {
    const text = `${from} does not answer, so nothing can be copied from it.`
    return refuse(text, stepsToHearFrom(cluster, [named]))
  }
  if (named === own && sources.length === 0) return null
  const text = `The disk of ${from} ${named.defect?.why}, so nothing can be copied from it.`
  return refuse(text, [{ do: 'repair', node: own.name }])
}

/** Gives `own` the content of `source`. `isChosen`: the operator has named it. */
export function planCopy(
  cluster: Assessment,
  own: AssessedParticipant,
  source: Source | null,
  isChosen = false,
): Repair & { readonly work: Copy } {
  const { name, defect, content } = own
  const isOwn = source === null || source === own
  // Such a disk has missed no delete of a picture that it has. So what only it has was put there on purpose.
  const hasMissedNoDelete =
    content?.lacksPictures || (own.isComplete && defect !== null && source?.isComplete)
  const keepsOwnPictures =
    !isOwn &&
    hasMissedNoDelete === true &&
    own.refused === null &&
    own.disk?.condition !== 'foreign'
  const size = source === null ? 'nothing' : sizeOf(source)
  const actions = [
    ...(defect === null ? [] : [`The disk of ${name} ${defect.why}.`]),
    isOwn
      ? `${name} goes on with what it has (${size}). Its disk counts as new, and the other participants can copy from it.`
      : `${name} gets everything that ${source.name} holds (${size}).`,
    ...(isOwn || keepsOwnPictures
      ? []
      : [`Pictures and likes that were put on ${name} alone are not in the copy.`]),
    ...(own.disk?.condition === 'empty'
      ? []
      : [KEEP_ASIDE, 'Files whose checksum is right are kept, and not copied again.']),
  ]
  // Otherwise the copy lacks what its source lacks, and must say so.
  const isNewBeginning =
    source === null ||
    (source.incomplete === 'began-empty' &&
      cluster.sources.every((each) => each.incomplete === 'began-empty' && !hasMore(each, source)))
  const work = {
    do: 'copy',
    source: source?.name ?? null,
    isNewBeginning,
    keepsOwnPictures,
  } as const
  const losses = [...lossesOf(cluster, own, source)]
  for (const each of losses.length === 0 ? [] : cluster.participants.filter(mayHideDisk)) {
    losses.push(
      `Another disk may have been mounted under ${each.name}, and may hold more. To read that disk, run doctor where ${each.name} runs.`,
    )
  }
  // What only a stale disk has may also have been deleted since. That counts only where the operator has chosen the copy.
  const onlyHere =
    isOwn || !(isChosen || hasMissedNoDelete) ? [] : givenUp(cluster, own, source, keepsOwnPictures)
  if (onlyHere.length > 0) {
    losses.push(
      `${name} gives up ${count(onlyHere.length, 'picture')} that no other participant has: ${some(onlyHere)}.`,
    )
  }
  return { ...repair(own, work, actions, losses), work }
}

/** The names of the pictures that only `own` has, and that it will not have after the copy. */
function givenUp(
  { sources }: Assessment,
  own: AssessedParticipant,
  source: Source,
  keepsOwnPictures: boolean,
): readonly string[] {
  const others = sources
    .filter((each) => each !== own)
    .map(({ content }) => new Map(content.state.pictures))
  const copied = new Map(source.content.state.pictures)
  const inDoubt = new Set(
    [own, source].flatMap(
      ({ content }) => content?.state.prepared.map(({ filename }) => filename) ?? [],
    ),
  )
  return (own.content?.state.pictures ?? [])
    .filter(([name, { sha256 }]) => !others.some((list) => list.get(name)?.sha256 === sha256))
    .map(([name]) => name)
    .filter((name) => !inDoubt.has(name) && (!keepsOwnPictures || copied.has(name)))
}

function* lossesOf(
  cluster: Assessment,
  own: AssessedParticipant,
  source: Source | null,
): Generator<string> {
  const { participants, sources, rivals } = cluster
  yield* misplacedDiskLoss(cluster, own)
  const isVouchedFor = source?.isComplete && participants.some((each) => each.isVouchedFor)
  const changesNothing = own.isComplete && source?.isComplete
  for (const each of isVouchedFor || changesNothing ? [] : participants) {
    if (!each.isHidden) continue
    yield each === own
      ? `${own.name} does not answer. When it is stopped, data that exist only in its memory are lost.`
      : `${each.name} does not answer, and may have more than ${source?.name ?? own.name}.`
  }
  const wasUsed = own.content === null && own.disk?.condition !== 'empty'
  if (source === null || (isBlank(source.content) && wasUsed && source.isComplete)) {
    yield 'No disk that can be read has the pictures, so all are lost. If you have a backup, restore it instead.'
    return
  }
  if (source.incomplete === 'foreign') {
    yield `The disk of ${source.name} is of another cluster. If the other participants get it too, the pictures of this cluster are given up.`
    return
  }
  if (!source.isComplete) {
    const why = source.incomplete === null ? source.defect?.why : INCOMPLETE[source.incomplete]
    yield `The disk of ${source.name} ${why}. Uploads, deletes and likes that it lacks are lost, although they were acknowledged.`
  } else if (rivals.length > 0) {
    yield `${source.name} and ${listed(rivals)} have disks of different clusters, and nothing proves which is the right one. The pictures of ${listed(rivals)} are given up.`
  }
  for (const other of sources) {
    const isComparable = areComparable(other.content, source.content)
    // What was put on the repaired node alone is no loss, and a disk that was replaced no longer counts for the others.
    const counts = other === own ? isComparable : other.refused !== 'replaced'
    if (counts && hasMore(other, source)) {
      yield `${source.name} has less than ${other.name}: ${sizeOf(source)}, against ${sizeOf(other)}.`
    } else if (source.isComplete && !isVouchedFor && mayBeCopyOfRefused(source, other)) {
      yield `The coordinator refuses the disk of ${other.name}, and ${source.name} has no newer data. Uploads, deletes and likes that both lack are lost, although they were acknowledged.`
    }
  }
}

/** The coordinator accepts every new disk, also one that was filled from a disk that it refuses. */
function mayBeCopyOfRefused({ content }: Source, other: Source): boolean {
  const votesOf = (each: Source['content']) => commitsOf(each) + each.inDoubt
  return (
    other.refused !== null &&
    areComparable(content, other.content) &&
    commitsOf(content) <= commitsOf(other.content) &&
    votesOf(content) <= votesOf(other.content)
  )
}

function sizeOf({ content }: Source): string {
  const commits = content.history === null ? '' : ` after ${count(commitsOf(content), 'commit')}`
  return count(content.pictures, 'picture') + commits
}

/** The bytes that a copy adds to the disk. Files with the right checksum are there already. */
function roomFor({ files, content }: AssessedParticipant, source: Source | null): number {
  if (source === null) return NEW_LOG_BYTES
  const { pictures, bytes, state } = source.content
  const present = new Set(files?.values())
  const kept = state.pictures.filter(([, { sha256 }]) => present.has(sha256))
  const keptBytes = kept.reduce((sum, [, { size }]) => sum + size, 0)
  const inDoubtBytes = state.prepared.reduce(
    (sum, { operation }) => sum + (operation.kind === 'upload' ? operation.size : 0),
    0,
  )
  // The state of the node itself may be saved first.
  const entries = pictures + (content?.pictures ?? 0)
  const overhead = NEW_LOG_BYTES + entries * ENTRY_BYTES + (pictures - kept.length) * BLOCK_BYTES
  return bytes - keptBytes + inDoubtBytes + overhead
}

/** The damaged pictures of a participant, parted by whether another one can give it a sound copy. */
export function damagedPicturesOf({ sources }: Assessment, own: AssessedParticipant) {
  const damaged = own.content?.damaged ?? []
  if (damaged.length === 0) return { mendable: [], lost: [], bytes: 0 }
  const listedHere = new Map(own.content?.state.pictures)
  const soundCopies = sources
    .filter((each) => canRead(own, each))
    .map(({ content }) => {
      const sound = new Map(content.state.pictures)
      for (const name of content.damaged) sound.delete(name)
      return sound
    })
  const hasCopy = (name: string) =>
    soundCopies.some((sound) => sound.get(name)?.sha256 === listedHere.get(name)?.sha256)
  const mendable = damaged.filter(hasCopy)
  const bytes = mendable.reduce((sum, name) => sum + (listedHere.get(name)?.size ?? 0), 0)
  return {
    mendable,
    lost: damaged.filter((name) => !hasCopy(name)),
    bytes: bytes + mendable.length * BLOCK_BYTES,
  }
}

export function replaceByHand(names: readonly string[]) {
  const text = `Upload again, for example from a backup, or delete: ${some(names)}.`
  return { do: 'manual', text } as const
}

/** The log is sound and complete, so only files with a bad checksum are replaced. Nothing else changes. */
function planMending(cluster: Assessment, own: AssessedParticipant): Plan {
  const { name, content } = own
  if (content?.checkFailure) {
    const text = `The pictures on ${name} could not be checked (${content.checkFailure}).`
    return refusal('not-verified', text, [{ do: 'wait' }])
  }
  const { mendable, lost, bytes } = damagedPicturesOf(cluster, own)
  if (mendable.length > 0) {
    const actions = [
      `${name} has ${count(mendable.length, 'picture')} with a bad checksum (${some(mendable)}), and gets sound copies from the other participants.`,
      'The damaged files are kept in a folder before-refill-N.',
    ]
    return withRoom(own, bytes, repair(own, { do: 'mend', pictures: mendable }, actions, []))
  }
  if (runs(own) && own.process !== 'answers') {
    return repair(own, { do: 'nothing' }, [`${name} does not answer, and is started again.`], [])
  }
  if (lost.length === 0) return NO_REPAIR
  const hidden = cluster.participants.filter(({ isHidden }) => isHidden)
  const text = `${name} has ${count(lost.length, 'picture')} with a bad checksum. No participant that answers has a sound copy.`
  const next = hidden.length === 0 ? [replaceByHand(lost)] : stepsToHearFrom(cluster, hidden)
  return refusal('no-sound-copy', text, next)
}

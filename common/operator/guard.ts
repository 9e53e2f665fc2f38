import { RESTORE_MARKER, Refusal } from './maintenance.ts'

/**
 * The guard of every repair. A plan rests on a model of what can go wrong, and some situation is always missing from a
 * model. So whatever the plan says, the disk is read before it is replaced, and compared with what will come.
 */

/** What a disk or a memory holds, in terms that fit both halves. */
export interface DataSummary {
  /** Only positions in the same history can be compared. */
  readonly history: string
  /** The first number that differs decides. */
  readonly position: readonly number[]
  /** Whether a client has ever written to it. */
  readonly hasWrites: boolean
  /** For people: the cluster, the position, and the number of songs or pictures. */
  readonly text: string
}

/** What a node will hold once it has caught up. */
export interface ReplacementSummary extends DataSummary {
  /** Whether it is the memory of a node that has lost its files. That node may have started on the wrong disk. */
  readonly isMemory: boolean
}

export const NOTHING: ReplacementSummary = {
  history: '',
  position: [],
  hasWrites: false,
  isMemory: false,
  text: 'nothing',
}

function isFurther(a: DataSummary, b: DataSummary): boolean {
  const lead = a.position.map((each, at) => each - (b.position[at] ?? 0)).find(Boolean) ?? 0
  return a.history === b.history && lead > 0
}

/** Whether `disk` has writes that `memory` lacks, and `memory` has none that `disk` lacks. */
export function outranks(disk: DataSummary | null, memory: DataSummary): boolean {
  if (disk === null || !disk.hasWrites) return false
  return disk.history === memory.history ? isFurther(disk, memory) : !memory.hasWrites
}

/** The loss if `replacement` takes the place of `old`: a sentence, or none. Null stands for a disk without readable data. */
export function lossesOf(
  node: string,
  old: DataSummary | null,
  replacement: ReplacementSummary,
): readonly string[] {
  if (old === null) return []
  const givesWay = old.hasWrites && old.history !== replacement.history && replacement.isMemory
  if (!givesWay && !outranks(old, replacement)) return []
  return [`The disk of ${node} holds data that its new content lacks: ${old.text}.`]
}

/** Guards the replacement of one disk. */
export interface Guard {
  /** The old content beside the new one, for the plan. */
  readonly comparison: string
  readonly losses: readonly string[]
  /** Reads the disk again, just before it is replaced. Rejects with `Refusal` if a loss was not in `losses`. */
  check(): Promise<void>
}

/**
 * `isInUse`: the node runs on this very disk. That is further than what the survey has seen whenever clients work, so
 * positions are compared only in the plan that is made after the node's stop.
 */
export async function guard(
  node: string,
  read: () => Promise<DataSummary | null>,
  planned: ReplacementSummary,
  isInUse: boolean,
): Promise<Guard> {
  const replacement = isInUse ? { ...planned, position: [Number.POSITIVE_INFINITY] } : planned
  const old = await read()
  const losses = lossesOf(node, old, replacement)
  return {
    comparison: `On the disk of ${node} now: ${old?.text ?? 'no readable data'}. Afterwards: ${replacement.text}.`,
    losses,
    async check() {
      const [unseen] = lossesOf(node, await read(), replacement).filter(
        (it) => !losses.includes(it),
      )
      if (unseen === undefined) return
      const why = `Nothing was replaced, because the disk has changed since the plan was shown. ${unseen}`
      throw new Refusal(why, [{ do: 'inspect', node }])
    },
  }
}

/**
 * A restore deletes what an interrupted one has written. Throws `Refusal` if the directory holds more than that, because
 * other data were put there since. `restored` is the position of a restored disk.
 */
export function guardLeftovers(
  directory: string,
  old: DataSummary | null,
  restored: readonly number[],
): void {
  if (old === null || !outranks(old, { ...old, position: restored })) return
  const text = `To go on with these data, delete the file ${RESTORE_MARKER} there. To restore, move them away.`
  throw new Refusal(`${directory} holds data that no restore has written: ${old.text}.`, [
    { do: 'manual', text },
  ])
}

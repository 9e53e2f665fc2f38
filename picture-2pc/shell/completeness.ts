import type { StatusResponse__Output } from '../../protos/types/StatusResponse.ts'
import type { CommitHistory } from '../protocol/participant-state.ts'

/** How much a participant holds. */
export interface ContentSummary {
  readonly name: string
  readonly pictures: number
  readonly inDoubt: number
  readonly lacksPictures: boolean
  /** Null: its commits were not counted. */
  readonly history: CommitHistory | null
}

/** Why a disk lacks something that the cluster has committed. */
export type IncompleteReason = 'began-empty' | 'behind' | 'foreign'

export function summaryOf(name: string, status: StatusResponse__Output): ContentSummary {
  const { pictures, inDoubtTotal: inDoubt, lacksPictures, history } = status
  return { name, pictures, inDoubt, lacksPictures, history: history ?? null }
}

/**
 * Null: nothing proves that this disk lacks something. `witnesses` are all participants, and must have been asked
 * before this one. Then it has committed each of their commits, or is in doubt about it, even while clients work.
 * `historyId` is that of the cluster; '': unknown.
 */
export function whyIncomplete(
  { name, pictures, inDoubt, lacksPictures, history }: ContentSummary,
  witnesses: readonly ContentSummary[],
  historyId = commonHistoryId(witnesses),
): IncompleteReason | null {
  if (lacksPictures) return 'began-empty'
  if (history === null) return null
  const others = witnesses.filter((each) => each.name !== name)
  if (history.id === '') {
    const knowsMore = (other: ContentSummary) =>
      other.history === null ? pictures === 0 && other.pictures > 0 : other.history.id !== ''
    return inDoubt === 0 && others.some(knowsMore) ? 'began-empty' : null
  }
  if (historyId !== '' && history.id !== historyId) return 'foreign'
  const same = others.filter((other) => other.history?.id === history.id)
  return same.some((other) => commitsOf(other) > history.commits + inDoubt) ? 'behind' : null
}

/** The cluster that a disk belongs to. '': it does not say. A disk that began empty has made up its own id. */
export function historyIdOf({ lacksPictures, history }: ContentSummary): string {
  return lacksPictures ? '' : (history?.id ?? '')
}

/** The id that more than half of the disks with an id have. '': there is none. */
function commonHistoryId(disks: readonly ContentSummary[]): string {
  const ids = disks.map(historyIdOf).filter((id) => id !== '')
  return ids.find((id) => 2 * ids.filter((each) => each === id).length > ids.length) ?? ''
}

/** Whether both disks count the commits of the same history. */
export function areComparable(a: ContentSummary, b: ContentSummary): boolean {
  return a.history !== null && a.history.id === b.history?.id
}

export function commitsOf({ history }: ContentSummary): number {
  return history?.commits ?? 0
}

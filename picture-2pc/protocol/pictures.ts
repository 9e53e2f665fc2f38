import { strict as assert } from 'node:assert'
import type { Conditional, Operation, Refusal, VoteReport } from './messages.ts'
import type { Change, Promised, Resource, Staged } from './resource.ts'

/** A picture as a participant knows it. Its bytes are in a file of their own. */
export interface Picture {
  readonly size: number
  readonly sha256: string
  /** Name of the file with the bytes. No other picture ever gets this name, so the file can be removed later. */
  readonly blob: string
  readonly likes: number
  readonly uploadTime: number
}

/** A change as it is carried out. One that needs no transaction is also its own record in the log. */
export type PictureRecord =
  | { readonly type: 'upload'; readonly filename: string; readonly picture: Picture }
  | { readonly type: 'delete'; readonly filename: string }
  | { readonly type: 'like'; readonly filename: string }

/** What a change expects of the picture with its name. */
export interface Expectation extends Conditional {
  readonly kind: Operation['kind']
  /** An upload is refused if there is a picture of this name. */
  readonly onlyNew?: boolean
}

/** At least this many of the latest changes to the list of names are remembered. */
const MIN_NAMES_CHANGED = 10_000

/** The pictures of a participant, and the rules for uploading, deleting and liking them. */
export class Pictures implements Resource {
  readonly byName: Map<string, Picture>
  #namesVersion = 0
  /** The names that were added or removed last. A name can be there several times. */
  #namesChanged: string[] = []

  constructor(byName = new Map<string, Picture>()) {
    this.byName = byName
  }

  promise(
    { filename, operation }: Change,
    staged: Staged | Refusal,
  ): Refusal | Pick<Promised, 'blob'> {
    const refusal = this.refusal(filename, operation)
    if (refusal !== null) return refusal
    if (operation.kind !== 'upload') return { blob: null }
    if (typeof staged === 'string') return staged
    const hasArrived = staged.size === operation.size && staged.sha256 === operation.sha256
    return hasArrived ? { blob: staged.blob } : 'NOT_STAGED'
  }

  /** Why the picture is not as the change expects. Null: it is. */
  refusal(filename: string, { kind, ifMatch, onlyNew }: Expectation): Refusal | null {
    const picture = this.byName.get(filename)
    if (picture === undefined) {
      // A delete or a like fails anyway, and gets the same answer as without a condition (RFC 9110, §13.2.1).
      if (kind !== 'upload') return 'PICTURE_NOT_FOUND'
      return ifMatch === undefined ? null : 'PRECONDITION_FAILED'
    }
    const isUnmet = ifMatch !== undefined && ifMatch !== '*' && !ifMatch.includes(picture.sha256)
    if (isUnmet) return 'PRECONDITION_FAILED'
    return kind === 'upload' && onlyNew ? 'PICTURE_EXISTS' : null
  }

  report({ filename, operation }: { filename: string; operation: Expectation }): VoteReport {
    const picture = this.byName.get(filename)
    if (picture === undefined) return { likes: 0 }
    if (operation.kind === 'upload') return { likes: 0, replaces: true }
    return { likes: operation.kind === 'like' ? nextLikes(picture) : picture.likes }
  }

  commit({ filename, operation, blob }: Promised): readonly string[] {
    if (operation.kind !== 'upload') return this.apply({ type: operation.kind, filename })
    assert(blob !== null, `${filename} is uploaded without bytes`)
    const { size, sha256, uploadTime } = operation
    const picture = { size, sha256, blob, likes: 0, uploadTime }
    return this.apply({ type: 'upload', filename, picture })
  }

  abort({ blob }: Promised): readonly string[] {
    return blob === null ? [] : [blob]
  }

  /** Returns the files that nothing needs any more. */
  apply(record: PictureRecord): readonly string[] {
    const { filename } = record
    const picture = this.byName.get(filename)
    if (record.type === 'upload') {
      this.byName.set(filename, record.picture)
      if (picture === undefined) this.#noteName(filename)
      return picture === undefined ? [] : [picture.blob]
    }
    assert(picture !== undefined, `a ${record.type} of ${filename}, but there is no such picture`)
    if (record.type === 'like') {
      this.byName.set(filename, { ...picture, likes: nextLikes(picture) })
      return []
    }
    this.byName.delete(filename)
    this.#noteName(filename)
    return [picture.blob]
  }

  /** How often a name was added or removed. A sorted list of names is up to date while this is unchanged. */
  get namesVersion(): number {
    return this.#namesVersion
  }

  /** The names that were added or removed since that version. Null: too many to remember. */
  namesChangedSince(version: number): readonly string[] | null {
    const changes = this.#namesVersion - version
    if (changes === 0) return []
    return changes <= this.#namesChanged.length ? this.#namesChanged.slice(-changes) : null
  }

  #noteName(filename: string): void {
    this.#namesVersion += 1
    this.#namesChanged.push(filename)
    if (this.#namesChanged.length < 2 * MIN_NAMES_CHANGED) return
    this.#namesChanged = this.#namesChanged.slice(-MIN_NAMES_CHANGED)
  }
}

/** One like more, but never more than the int32 in the messages can hold. */
function nextLikes(picture: Picture): number {
  return Math.min(picture.likes + 1, 2 ** 31 - 1)
}

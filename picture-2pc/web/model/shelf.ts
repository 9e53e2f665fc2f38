import { fieldsOf, textOf, textsOf } from '../../../common/web/model/json.ts'

/** A picture, as the participants describe it that have answered. */
export interface Picture {
  readonly name: string
  readonly likes: number
  /** The size in bytes. Null if it is not known. */
  readonly size: number | null
  /** ISO 8601. Empty if it is not known. */
  readonly uploadedAt: string
  /** The participants that hold it. */
  readonly nodes: readonly string[]
  /** The participants that did not answer. They may hold it too. */
  readonly silent: readonly string[]
  /** The copies that were seen last. Their nodes may be silent now. */
  readonly copies: readonly Copy[]
}

/** The bytes that one participant has under a name. */
export interface Copy {
  readonly node: string
  readonly etag: string
}

/** What the participants say of one name. */
export interface Found {
  /** Null: none that has answered holds it. */
  readonly picture: Picture | null
  readonly silent: readonly string[]
}

/** A page of the list. */
export interface ListPage {
  readonly pictures: readonly Picture[]
  /** The next page begins after this name. Null for the last page. */
  readonly next: string | null
  readonly silent: readonly string[]
}

/** The pictures so far, in the order of their names. A few can be pinned, so that they are shown first. */
export class Shelf {
  #pictures: Picture[] = []
  /** The oldest first. Each has its own copy, because the pages that were read may not reach it. */
  readonly #pinned = new Map<string, Picture | null>()
  /** The rest begins after this name. Null if all pictures are here. */
  next: string | null = ''
  silent: readonly string[] = []

  /** It may begin with pictures that another list has found, in the order of their names. */
  constructor(pictures: readonly Picture[] = []) {
    this.#pictures = [...pictures]
  }

  get pictures(): readonly Picture[] {
    return this.#pictures
  }

  /** The pinned pictures, newest first, and then the others. */
  get shown(): readonly Picture[] {
    if (this.#pinned.size === 0) return this.#pictures
    const pinned = [...this.#pinned].flatMap(([name, own]) => this.#known(name) ?? own ?? [])
    return [...pinned.reverse(), ...this.#pictures.filter(({ name }) => !this.#pinned.has(name))]
  }

  /** The pinned names that only `put` can keep up to date. */
  get unlisted(): readonly string[] {
    return [...this.#pinned.keys()].filter((name) => this.#known(name) === undefined)
  }

  pin(name: string): void {
    this.#pinned.delete(name)
    this.#pinned.set(name, null)
    const [oldest = ''] = this.#pinned.keys()
    if (this.#pinned.size > MAX_PINNED) this.#pinned.delete(oldest)
  }

  /** Replaces a page of the list by a new answer. Pictures that are missing in the answer are removed, unless none of their holders has answered. */
  take(after: string, { pictures, next, silent }: ListPage): void {
    const before = this.#pictures.filter(({ name }) => name <= after && after !== '')
    const behind = next === null ? [] : this.#pictures.filter(({ name }) => name > next)
    const listed = pictures.map((each) => this.#updated(each))
    const names = new Set(listed.map(({ name }) => name))
    const unheard = this.#pictures
      .slice(before.length, this.#pictures.length - behind.length)
      .filter((known) => !names.has(known.name) && isUnheard(known, silent))
      .map(asUnheard)
    this.#pictures = [...before, ...[...listed, ...unheard].sort(byName), ...behind]
    if (behind.length === 0) this.next = next
    this.silent = silent
  }

  /** Updates one picture. As in `take`, it stays while none of its holders answers. */
  put(name: string, { picture: found, silent }: Found): void {
    const index = this.#lowerBound(name)
    const known = this.#known(name)
    const before = known ?? this.#pinned.get(name)
    const unheard = before != null && isUnheard(before, silent) ? asUnheard(before) : null
    const picture = found === null ? unheard : this.#updated(found)
    if (this.#pinned.has(name)) this.#pinned.set(name, picture)
    // If it were shown, it would look as if there were no pictures between it and the loaded part.
    if (known === undefined && this.next !== null && name > this.next) return
    const replaced = known === undefined ? 0 : 1
    this.#pictures = this.#pictures.toSpliced(index, replaced, ...(picture ? [picture] : []))
  }

  unpinAll(): void {
    this.#pinned.clear()
  }

  /** Adds what is known of the same bytes, and an answer does not say. */
  #updated(picture: Picture): Picture {
    const known = this.#known(picture.name) ?? this.#pinned.get(picture.name)
    if (known == null || known.copies[0]?.etag !== picture.copies[0]?.etag) return picture
    // The participants that answer may still be in doubt about a like that a silent one has committed.
    const mayLag = picture.silent.length > 0
    return {
      ...picture,
      likes: Math.max(picture.likes, mayLag ? known.likes : 0),
      size: picture.size ?? known.size,
      uploadedAt: picture.uploadedAt || known.uploadedAt,
    }
  }

  #known(name: string): Picture | undefined {
    const there = this.#pictures[this.#lowerBound(name)]
    return there?.name === name ? there : undefined
  }

  /** The index of a name, or the index at which to insert it. */
  #lowerBound(name: string): number {
    let [low, high] = [0, this.#pictures.length]
    while (low < high) {
      const middle = (low + high) >> 1
      const there = this.#pictures[middle]?.name ?? ''
      if (there < name) low = middle + 1
      else high = middle
    }
    return low
  }
}

/** The participants that held a picture when it was last seen. */
function holdersOf({ nodes, silent }: Picture): readonly string[] {
  return nodes.length > 0 ? nodes : silent
}

function isUnheard(picture: Picture, silent: readonly string[]): boolean {
  return silent.length > 0 && holdersOf(picture).every((node) => silent.includes(node))
}

function asUnheard(picture: Picture): Picture {
  return { ...picture, nodes: [], silent: holdersOf(picture) }
}

/** One copy for each content. */
export function distinct(copies: readonly Copy[]): readonly Copy[] {
  return copies.filter(
    ({ etag }, place) => copies.findIndex((each) => each.etag === etag) === place,
  )
}

function byName(one: Pick<Picture, 'name'>, other: Pick<Picture, 'name'>): number {
  return one.name < other.name ? -1 : 1
}

/** About one screen. Each of them may cost a request whenever the list is read again. */
const MAX_PINNED = 24

/** The picture of this name, or else the next one by name, or else the last one. For '' it is the first one. */
export function nearest(pictures: readonly Picture[], wanted: string): Picture | undefined {
  if (wanted === '') return pictures[0]
  let next: Picture | undefined
  for (const each of pictures) {
    if (each.name >= wanted && (next === undefined || each.name < next.name)) next = each
  }
  return next ?? pictures.at(-1)
}

/** Reads a page of `GET /list`. */
export function pageOf(body: unknown, next: string | null, silent: readonly string[]): ListPage {
  const entries = Object.entries(fieldsOf(body))
  const pictures = entries.map(([name, value]) => pictureOf(name, value, silent))
  return { pictures: pictures.sort(byName), next, silent }
}

/** Reads an entry of that list, or an answer of `GET /search`. */
export function pictureOf(name: string, value: unknown, silent: readonly string[]): Picture {
  const { likes, size, upload_time, nodes, etag, other_etags } = fieldsOf(value)
  const holders = textsOf(nodes)
  return {
    name,
    likes: typeof likes === 'number' ? likes : 0,
    size: typeof size === 'number' ? size : null,
    uploadedAt: textOf(upload_time),
    nodes: holders,
    silent,
    copies: holders.map((node) => ({ node, etag: textOf(fieldsOf(other_etags)[node] ?? etag) })),
  }
}

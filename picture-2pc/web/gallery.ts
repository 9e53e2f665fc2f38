import { signal } from '@preact/signals'
import { searchText } from '../../common/search-text.ts'
import { list, search } from './api.ts'
import { type Found, type Picture, Shelf } from './model/shelf.ts'

export interface Listed {
  readonly pictures: readonly Picture[]
  /** The pictures that were found. */
  readonly complete: boolean
  /** The nodes that did not answer. */
  readonly silent: readonly string[]
  /** Why there is no list. Empty if there is one. */
  readonly problem: string
  /** Whether there was an answer at least once. */
  readonly asked: boolean
}

const PAGE = 200
/** Changes often come together. So the page waits this long and then asks once. */
const SETTLE_MS = 350
/** If more pictures have changed, the page reads the list again and not single pictures. */
const MAX_SINGLE = 12
const RETRY_MS = 3000
/** Reading the whole list takes much work. So after that, the page waits this many times as long as it took. */
const REST = 4
const MAX_REST_MS = 2000

/** The content of the gallery. */
export const listed = signal<Listed>({
  pictures: [],
  complete: false,
  silent: [],
  problem: '',
  asked: false,
})
/** Only names that contain this text are shown. */
export const contains = signal('')

/** What the latest answer says of a name. Undefined: nothing. The list may be older, or leave the name out. */
export const latestAnswer = signal<(name: string) => Found | undefined>(() => undefined)

/** Grows whenever the grid is to show its beginning. */
export const rewinds = signal(0)

/** All pictures. They are kept during a search, because the list may not be readable after it. */
const all = new Shelf()
/** What is shown. */
let shelf = all
let turn = 0
let busy = false
let again = false
const touched = new Set<string>()
/** See `watch`. */
const watched = new Set<string>()
let timer: ReturnType<typeof setTimeout> | null = null
let retry: ReturnType<typeof setTimeout> | undefined
let restUntil = 0
let held = false
let reading: Promise<unknown> = Promise.resolve()

/** One read at a time, so that no older answer overwrites a newer one. */
function inTurn<T>(read: () => Promise<T>): Promise<T> {
  const result = reading.then(read)
  reading = result.catch(() => undefined)
  return result
}

/** Reads the page after this name. Returns where the next one begins; null if there is none, or another search has begun. */
function readPage(after: string, mine: number): Promise<string | null> {
  return inTurn(async () => {
    const page = await list(after, PAGE, contains.value)
    if (mine !== turn) return null
    shelf.take(after, page)
    latestAnswer.value = (name) => {
      if (name <= after || name > (page.next ?? name) || !isWanted(name)) return undefined
      return { ...page, picture: page.pictures.find((each) => each.name === name) ?? null }
    }
    show('')
    return page.next
  })
}

/** Reads the list again from its beginning, up to the position that was reached before. */
export async function reload(): Promise<void> {
  if (busy) {
    again = true
    return
  }
  busy = true
  clearTimeout(retry)
  const mine = turn
  const began = performance.now()
  try {
    let after: string | null = ''
    do after = await readPage(after, mine)
    while (after !== null && isToBeReadOn(after))
    for (const name of shelf.unlisted) await lookAt([name])
    for (const name of watched) {
      const wasRead = isWanted(name) && (after === null || name <= after)
      if (!wasRead) await lookAt([name])
    }
  } catch (error) {
    if (mine === turn) show(error instanceof Error ? error.message : String(error))
    retry = setTimeout(() => void reload(), RETRY_MS)
  } finally {
    const now = performance.now()
    restUntil = now + Math.min(MAX_REST_MS, REST * (now - began))
    ended()
  }
}

/** Whether to read on after this name: the page already knows later pictures, or it has not found any picture yet. */
function isToBeReadOn(after: string): boolean {
  const last = shelf.pictures.at(-1)
  return last === undefined || last.name > after
}

function ended(): void {
  busy = false
  if (!again) return
  again = false
  void reload()
}

/** Reads the next page of the list, if there is one. */
export async function more(): Promise<void> {
  if (busy || shelf.next === null) return
  busy = true
  const mine = turn
  try {
    const known = shelf.pictures.length
    let after: string | null = shelf.next
    do after = await readPage(after, mine)
    while (after !== null && shelf.pictures.length === known)
  } catch {
    // The pictures so far stay. When the viewer scrolls, the page asks again.
  } finally {
    ended()
  }
}

/** Shows only names that contain this text. Empty: shows all. */
export function lookFor(text: string): void {
  if (text === contains.value) return
  contains.value = text
  turn += 1
  rewinds.value += 1
  all.unpinAll()
  // Until the answer comes, the pictures that are known stand in for it.
  shelf = text === '' ? all : new Shelf(all.pictures.filter(({ name }) => isWanted(name)))
  show(listed.value.problem)
  void reload()
}

function isWanted(name: string): boolean {
  const text = contains.peek()
  return text === '' || searchText(name).includes(searchText(text))
}

/** Whether there seems to be a picture of this name. Only an upload can tell for certain. */
export async function seemsTaken(name: string): Promise<boolean> {
  const { pictures, complete } = listed.peek()
  if (pictures.some((picture) => picture.name === name)) return true
  if (complete && contains.peek() === '') return false
  return (await search(name).catch(() => null))?.picture != null
}

/** Shows a picture that this page has just uploaded before all others. `rewind`: also scrolls there. */
export function showFirst(name: string, rewind: boolean): void {
  if (!isWanted(name)) return
  shelf.pin(name)
  if (rewind) rewinds.value += 1
  lookAt([name]).catch(() => touch([name]))
}

/** These pictures may have changed. `other`: so may others, whose names are not known. */
export function touch(names: Iterable<string>, other = false): void {
  for (const name of names) if (touched.size <= MAX_SINGLE) touched.add(name)
  if (other) touched.add('')
  if (touched.size === 0 || timer !== null || held) return
  timer = setTimeout(() => void catchUp(), Math.max(SETTLE_MS, restUntil - performance.now()))
}

/** `latestAnswer` reports on these pictures, even if the list leaves them out. The result ends that. One caller at a time. */
export function watch(names: readonly string[]): () => void {
  for (const name of names) watched.add(name)
  touch(names)
  return () => watched.clear()
}

/** With true, changed pictures are not read any more. With false, all that have changed meanwhile are read. */
export function hold(on: boolean): void {
  held = on
  touch([])
}

async function catchUp(): Promise<void> {
  const now = [...touched]
  touched.clear()
  if (now.length > MAX_SINGLE || now.includes('')) void reload()
  else await lookAt(now).catch(() => void reload())
  timer = null
  touch([])
}

/** Reads these pictures again. Rejects if nobody answers. */
export function lookAt(names: readonly string[]): Promise<readonly Found[]> {
  const read = async (name: string) => {
    const found = await search(name)
    latestAnswer.value = (asked) => (asked === name ? found : undefined)
    all.put(name, found)
    if (shelf !== all && isWanted(name)) shelf.put(name, found)
    show('')
    return found
  }
  return inTurn(() => Promise.all(names.map(read)))
}

/** Whether a participant was silent when the list or one of its pictures was read. */
export function hasGaps(): boolean {
  return shelf.silent.length > 0 || shelf.shown.some(({ silent }) => silent.length > 0)
}

function show(problem: string): void {
  const { shown: pictures, next, silent } = shelf
  listed.value = { pictures, complete: next === null, silent, problem, asked: true }
}

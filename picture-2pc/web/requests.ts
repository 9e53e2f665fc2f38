import { bytesToHex } from '@noble/hashes/utils.js'
import { signal } from '@preact/signals'
import { allAnswer, type Change, change, hasBytes, newKey } from './api.ts'
import { facts } from './cluster.ts'
import { canBeRead, sha256Of } from './file-bytes.ts'
import { renew, seemsTaken, showFirst, touch } from './gallery.ts'
import {
  afterUnknown,
  FILE_GONE,
  isSettled,
  type RequestState,
  type Result,
  wouldReplace,
} from './model/answers.ts'
import { otherName } from './model/other-name.ts'
import { hasSucceeded, isWorthWaiting } from './model/outcome.ts'
import { bytesText } from './model/words.ts'

/** A request of this page, and its state. */
export interface PictureRequest extends Change {
  readonly id: number
  /** If other bytes have its name, the upload gets another one. Many phones give all their photos the same name. */
  readonly mayRename: boolean
  readonly state: RequestState
  /** How its last attempt has ended. Null before that. */
  readonly last: Result | null
  /** When that was. Its outcome is a fact of that time: a restore may have undone it since. */
  readonly endedAt: number
}

/** If there are more requests than this, the oldest finished ones are removed, and failed ones last. */
const KEPT = 200
/** While an upload waits for a node, the page asks this often whether it is back. */
const POLL_MS = 1000
/** An upload is given up when this many attempts have failed although all nodes answer. */
const MAX_ATTEMPTS = 5
/** With so many hexadecimal digits of its hash, no other file gets the same new name by chance. */
const TAG_DIGITS = 8

export const requests = signal<readonly PictureRequest[]>([])
/** The request that was finished last. */
export const settledLast = signal<PictureRequest | null>(null)

/** How many uploads have finished since the last time that none was pending. */
export const uploadsDone = signal(0)

let lastId = 0
let uploading = false

/** Sends a change, or lets it wait. Files are sent one after the other. They replace nothing until the viewer wants it. */
export function ask(wanted: Omit<Change, 'key' | 'mayReplace'>, mayRename = false): number {
  lastId += 1
  const request: PictureRequest = {
    ...wanted,
    mayRename,
    mayReplace: false,
    key: newKey(),
    id: lastId,
    state: { kind: 'queued' },
    last: null,
    endedAt: 0,
  }
  requests.value = trimmed([request, ...requests.value])
  begin(request)
  return request.id
}

/**
 * Retries a request whose outcome is unknown or that took no effect. With the same idempotency key, it takes effect
 * only once.
 */
export function askAgain(id: number, mayReplace = false): void {
  const request = requests.value.find((each) => each.id === id)
  if (request === undefined || !isSettled(request.state)) return
  const renewed: PictureRequest = {
    ...request,
    mayReplace: mayReplace || request.mayReplace,
    state: { kind: 'queued' },
  }
  replace(renewed)
  begin(renewed)
}

/** Ends the uploads that wait. Those that were never sent are dropped. The one that is being sent goes on. */
export function cancelWaiting(): void {
  requests.value = requests.value.flatMap((request) => {
    const { state, last } = request
    if (state.kind !== 'queued' && state.kind !== 'held') return request
    return last === null ? [] : { ...request, state: last }
  })
}

export function forgetSettled(): void {
  requests.value = requests.value.filter(({ state }) => !isSettled(state))
}

/** Asks before the page is closed while files are not sent yet. Call it once. */
export function guardUnload(): void {
  addEventListener('beforeunload', (event) => {
    const isLost = ({ kind, state }: PictureRequest) => kind === 'upload' && !isSettled(state)
    if (requests.value.some(isLost)) event.preventDefault()
  })
}

function begin(request: PictureRequest): void {
  if (request.kind === 'upload') void uploadAll()
  else void attempt(request).then(settle)
}

/** Sends the files that wait, the oldest first. */
async function uploadAll(): Promise<void> {
  if (uploading) return
  uploading = true
  const oldest = () =>
    requests.value.findLast(({ kind, state }) => kind === 'upload' && state.kind === 'queued')
  let isFirstStored = true
  for (let next = oldest(); next !== undefined; next = oldest()) {
    const ended = await uploadUnlessPresent(next, next.mayRename)
    if (ended === null) continue
    if (hasSucceeded(ended.state)) {
      showFirst(ended.filename, isFirstStored)
      isFirstStored = false
    } else renew(ended.filename)
    uploadsDone.value += 1
    settle(ended)
  }
  uploadsDone.value = 0
  uploading = false
}

/** A request after an attempt. */
type Ended = PictureRequest & { readonly state: Result }

/**
 * If the name is taken, the bytes decide. The same ones are there already. Others get a name that is made of their
 * hash, so a file that is chosen again finds itself under that name. Null as for `upload`.
 */
async function uploadUnlessPresent(
  request: PictureRequest,
  mayRename: boolean,
): Promise<Ended | null> {
  markBegun(request)
  // Looking first saves a guest from sending the file twice. But an earlier attempt may have stored this very file,
  // and only its key can find that out.
  const looksFirst = request.mayRename && request.last === null
  let known = looksFirst && (await seemsTaken(request.filename)) ? await compare(request) : null
  if (known === null) {
    const ended = await upload(request)
    if (ended === null || request.nodes !== null || !wouldReplace(ended.state)) return ended
    known = await compare(request)
    if (known === null || !(known.isSame || mayRename)) return ended
  }
  if (known.isSame) return endedAs(request, { kind: 'present' })
  if (!mayRename) return upload(request)
  const filename = otherName(request.filename, known.tag)
  return uploadUnlessPresent({ ...request, filename, key: newKey(), last: null }, false)
}

/** Compares the file with the stored picture of its name. Null: one of them cannot be read. */
async function compare({ file, filename }: PictureRequest) {
  const hash = file !== null && (await canBeRead(file)) ? await sha256Of(file) : null
  if (hash === null) return null
  const isSame = await hasBytes(filename, hash)
  return isSame === null ? null : { isSame, tag: bytesToHex(hash).slice(0, TAG_DIGITS) }
}

/** While a node is away, this upload waits, and with it all later ones. Null: the viewer has cancelled it meanwhile. */
async function upload(request: PictureRequest): Promise<Ended | null> {
  let ended = await attempt(request)
  let attempts = 1
  while (request.nodes === null && isWorthWaiting(ended.state) && attempts < MAX_ATTEMPTS) {
    const held: PictureRequest = { ...ended, state: { kind: 'held', last: ended.state } }
    const isHeld = () => requests.value.includes(held)
    replace(held)
    let isAway = !(await allAnswer())
    if (!isAway) attempts += 1
    do {
      await new Promise((resolve) => setTimeout(resolve, POLL_MS))
      isAway &&= !(await allAnswer())
    } while (isAway && isHeld())
    if (!isHeld()) return null
    ended = await attempt(ended)
  }
  return ended
}

async function attempt(before: PictureRequest): Promise<Ended> {
  // An abort spends its key, also one that is shown as `present`. Otherwise the key keeps a change from being made twice.
  const isSpent = before.last?.kind === 'aborted' || before.last?.kind === 'present'
  const request = isSpent ? { ...before, key: newKey() } : before
  markBegun(request)
  const result =
    (await obstacleTo(request)) ??
    (await change(request, (state) => replace({ ...request, state })))
  return endedAs(request, before.last?.kind === 'unknown' ? afterUnknown(result) : result)
}

/** An upload whose file is being read no longer waits, so `cancelWaiting` leaves it alone. */
function markBegun(request: PictureRequest): void {
  if (request.file === null) return
  replace({ ...request, state: { kind: 'sending', sent: 0, total: request.file.size } })
}

function endedAs(request: PictureRequest, state: Result): Ended {
  return { ...request, state, last: state, endedAt: Date.now() }
}

/** Why the file is not even sent. */
async function obstacleTo({ file }: PictureRequest): Promise<Result | null> {
  if (file === null) return null
  if (!(await canBeRead(file))) return FILE_GONE
  const most = facts.value.maxPictureBytes
  if (most === null || file.size <= most) return null
  const sentence = `It is larger than the ${bytesText(most)} that are accepted; it was not sent.`
  return { kind: 'refused', code: 'PICTURE_TOO_LARGE', sentence }
}

function settle(request: Ended): void {
  replace(request)
  settledLast.value = request
  touch([request.filename])
}

function replace(request: PictureRequest): void {
  requests.value = requests.value.map((each) => (each.id === request.id ? request : each))
}

function trimmed(all: readonly PictureRequest[]): readonly PictureRequest[] {
  if (all.length <= KEPT) return all
  const success = all.findLastIndex(({ state }) => hasSucceeded(state))
  const oldest = success >= 0 ? success : all.findLastIndex(({ state }) => isSettled(state))
  return oldest < 0 ? all : all.toSpliced(oldest, 1)
}

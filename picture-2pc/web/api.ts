import { fieldsOf, parsed, textOf, textsOf } from '../../common/web/model/json.ts'
import { readAbout } from '../../common/web/server.ts'
import { type RequestState, type Result, stateOfAnswer, unknown } from './model/answers.ts'
import {
  type Copy,
  distinct,
  type Found,
  type ListPage,
  type Picture,
  pageOf,
  pictureOf,
} from './model/shelf.ts'

/** A request ends when nothing has moved for this long. The coordinator lets one wait for up to a minute. */
const IDLE_MS = 90_000

/** The answer of `GET /about`, which does not change while the coordinator runs. */
export interface About {
  readonly node: string
  /** When the coordinator started. It remembers no transactions from before. Null: not known yet. */
  readonly startedAt: number | null
  readonly participants: readonly string[]
  readonly maxPictureBytes: number | null
  /** Whether the page can inject faults. */
  readonly faults: boolean
  /** Whether the page can start nodes. */
  readonly control: boolean
  /** Whether the nodes record what happens. */
  readonly records: boolean
  /** Where the coordinator runs; null: not known yet. */
  readonly machine: Machine | null
}

export interface Machine {
  readonly processors: number
  /** Its model; '': not known. */
  readonly processor: string
  readonly nodeJs: string
}

/** A change that the viewer asks for. */
export interface Change {
  readonly kind: 'upload' | 'like' | 'delete' | 'remove'
  readonly filename: string
  /** The nodes to change without a transaction. Null: all nodes, in one transaction. */
  readonly nodes: readonly string[] | null
  /** The idempotency key. Retries of the request have the same key. */
  readonly key: string
  readonly file: File | null
  /** The copies that the change is meant for. A delete or a replacement takes effect on no other bytes. */
  readonly seen: readonly Copy[]
  /** Whether an upload may replace them. */
  readonly mayReplace: boolean
}

/** Rejects if there is no useful answer. */
export async function about(): Promise<About> {
  const body = await readAbout()
  const { node, participants, max_picture_bytes: most, machine, ...may } = fieldsOf(body)
  const startedAt = Date.parse(String(may['started_at']))
  return {
    startedAt: Number.isNaN(startedAt) ? null : startedAt,
    node: textOf(node),
    participants: textsOf(participants),
    maxPictureBytes: typeof most === 'number' ? most : null,
    faults: may['faults'] === true,
    control: may['control'] === true,
    records: may['records'] === true,
    machine: machineOf(fieldsOf(machine)),
  }
}

function machineOf({ processors, processor, node_js: nodeJs }: Record<string, unknown>) {
  if (typeof processors !== 'number') return null
  return { processors, processor: String(processor), nodeJs: String(nodeJs) }
}

/** The next pictures after a name, with the participants that hold them. Rejects if nobody answers. */
export async function list(after: string, limit: number, text: string): Promise<ListPage> {
  const query = new URLSearchParams({ after, limit: String(limit), etags: 'true' })
  if (text !== '') query.set('search', text)
  const response = await call(`list?${query}`)
  if (!response.ok) throw new Error(await sentenceOf(response))
  const next = response.headers.get('x-next-after')
  const silent = response.headers.get('x-unreachable-nodes') ?? ''
  const nodes = silent.split(',').filter((name) => name !== '')
  return pageOf(await response.json(), next === null ? null : decodeURIComponent(next), nodes)
}

/** Rejects if nobody answers. */
export async function search(name: string): Promise<Found> {
  const body = fieldsOf(await json(`search/${path(name)}`))
  const silent = textsOf(body['unreachable'])
  return { picture: body['found'] === true ? pictureOf(name, body, silent) : null, silent }
}

/** The transactions that the coordinator remembers, newest first. */
export async function transactions(limit: number): Promise<readonly unknown[]> {
  const { transactions: all } = fieldsOf(await json(`transactions?limit=${limit}`))
  return Array.isArray(all) ? all : []
}

/** Whether the coordinator and all participants answer, so that a transaction can commit. */
export async function allAnswer(): Promise<boolean> {
  try {
    const { ready, participants } = fieldsOf(await (await call('readyz')).json())
    const answers = (state: unknown) => state === 'connected' || state === 'disk full'
    return ready === true && Object.values(fieldsOf(participants)).every(answers)
  } catch {
    return false
  }
}

/** The address of a picture's bytes, for an <img>. */
export function pictureUrl(picture: Picture): string {
  return `picture/${versioned(picture.name, picture.copies[0])}`
}

export function thumbnailUrl({ name, copies }: Pick<Picture, 'name' | 'copies'>): string {
  return `thumbnail/${versioned(name, copies[0])}`
}

export function copyThumbnailUrl(name: string, copy: Copy): string {
  return `thumbnail/${versioned(name, copy)}&node=${encodeURIComponent(copy.node)}`
}

/** While a page is open, the browser does not ask again for an image that it has. So new bytes need a new address. */
function versioned(name: string, copy: Copy | undefined): string {
  return `${path(name)}?stored=${encodeURIComponent(copy?.etag.slice(1, -1) ?? '')}`
}

/** `notNow`: the bytes could not be read, and may be later. */
export type ImageFailure = 'noImage' | 'noThumbnail' | 'notNow'

/** Why an <img> has failed. The element itself does not say it. */
export async function whyNotShown(url: string): Promise<ImageFailure> {
  const answer = await call(url, { method: 'HEAD' }).catch(() => null)
  if (answer?.status === 422) return 'noThumbnail'
  // If a thumbnail has come now, the failure has passed. An original that comes is one that the browser cannot decode.
  const isOriginal = answer?.ok === true && answer.headers.has('x-picture-node')
  return isOriginal || answer?.status === 415 ? 'noImage' : 'notNow'
}

export function downloadUrl(name: string, node: string | null): string {
  return `download/${path(name)}${node === null ? '' : `?node=${encodeURIComponent(node)}`}`
}

export interface Answered {
  readonly result: Result
  /** The name under which the coordinator knows the picture. It may differ from the name of the file. */
  readonly filename: string
}

/**
 * Sends a change once, and calls `progress` with each new state until it has ended. This uses XMLHttpRequest, because
 * fetch() does not say how much of a body was sent.
 */
export function change(asked: Change, progress: (state: RequestState) => void): Promise<Answered> {
  const request = new XMLHttpRequest()
  const { method, url } = target(asked)
  request.open(method, url)
  // Without a transaction there is no idempotency key, so a retry is a new request.
  if (asked.nodes === null) request.setRequestHeader('idempotency-key', asked.key)
  for (const [name, value] of Object.entries(conditionOf(asked)))
    request.setRequestHeader(name, value)
  let idle: ReturnType<typeof setTimeout> | undefined
  const moved = (state: RequestState) => {
    clearTimeout(idle)
    idle = setTimeout(() => request.abort(), IDLE_MS)
    progress(state)
  }
  request.upload.onprogress = ({ loaded, total }) => {
    moved(loaded < total ? { kind: 'sending', sent: loaded, total } : { kind: 'waiting' })
  }
  request.upload.onload = () => moved({ kind: 'waiting' })
  const result = new Promise<Answered>((resolve) => {
    const { filename } = asked
    request.onload = () => {
      const body = parsed(request.responseText)
      const result = stateOfAnswer(request.status, body)
      resolve({ result, filename: textOf(fieldsOf(body)['filename']) || filename })
    }
    request.onerror = () => resolve({ result: unknown('the connection broke'), filename })
    request.onabort = () => resolve({ result: unknown('no answer came'), filename })
  })
  if (asked.file === null) {
    moved({ kind: 'waiting' })
    request.send()
  } else {
    moved({ kind: 'sending', sent: 0, total: asked.file.size })
    const form = new FormData()
    form.append('file', asked.file, asked.filename)
    request.send(form)
  }
  return result.finally(() => clearTimeout(idle))
}

function conditionOf({ kind, seen, mayReplace }: Change): Readonly<Record<string, string>> {
  if (kind === 'like') return {}
  if (kind === 'upload' && !mayReplace) return { 'if-none-match': '*' }
  return { 'if-match': [...distinct(seen).map(({ etag }) => etag), '"absent"'].join(', ') }
}

function target({ kind, filename, nodes }: Change): { method: string; url: string } {
  const query = (nodes ?? []).map((node) => `node=${encodeURIComponent(node)}`).join('&')
  const where = query === '' ? '' : `?${query}`
  switch (kind) {
    case 'upload':
      return { method: 'POST', url: `upload${where}` }
    case 'like':
      return { method: 'POST', url: `like/${path(filename)}` }
    case 'delete':
      return { method: 'DELETE', url: `delete-2pc/${path(filename)}` }
    case 'remove':
      return { method: 'DELETE', url: `delete/${path(filename)}${where}` }
  }
}

function path(name: string): string {
  return encodeURIComponent(name)
}

async function json(url: string): Promise<unknown> {
  const response = await call(url)
  if (!response.ok) throw new Error(await sentenceOf(response))
  return response.json()
}

async function call(url: string, init?: RequestInit): Promise<Response> {
  try {
    return await fetch(url, { ...init, cache: 'no-store', signal: AbortSignal.timeout(IDLE_MS) })
  } catch {
    throw new Error('No answer came.') // browsers do not say why a request failed
  }
}

/** Sends a request and reads the whole answer. Returns false if it was refused or not answered. */
export async function attempt(method: string, url: string, init?: RequestInit): Promise<boolean> {
  try {
    const response = await call(url, { ...init, method })
    await response.arrayBuffer()
    return response.ok
  } catch {
    return false
  }
}

/** The coordinator's own sentence is not shown, because it may name addresses. */
async function sentenceOf(response: Response): Promise<string> {
  const code = textOf(fieldsOf(parsed(await response.text()))['code'])
  if (code === 'NOTHING_SENT') return 'The coordinator does not answer.'
  if (code === 'UNREACHABLE') return 'No participant answers.'
  return `The coordinator answered ${response.status}${code === '' ? '' : ` (${code})`}.`
}

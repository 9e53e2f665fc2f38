import { signal } from '@preact/signals'
import { fieldsOf, textOf } from './model/json.ts'

/** What the supervisor of `npm start` adds to `GET /about`. At a node's own address, and behind nginx, nothing is set. */
export interface Server {
  readonly isSupervisor: boolean
  /** The viewer is a guest in a room. The server refuses what guests may not do; the page only does not offer it. */
  readonly isGuest: boolean
  /** The address of the page of the other half. Empty if there is none. */
  readonly otherPage: string
  /** The command that starts a node of `npm start`, without the node's name. The nodes tell it too. */
  readonly startCommand: string
  /** Only the teacher is told. */
  readonly room: Room | null
}

export interface Room {
  readonly address: string
  /** The QR code of the address, as the address of an image. */
  readonly code: string
  /** Why guests may not get in, or who else can. It comes and goes. Empty if there is none. */
  readonly warning: string
}

export const server = signal<Server>(serverOf(null))

/** The state of each node's process, which only the supervisor knows, and tells only the teacher. Null: not known. */
export const processes = signal<ReadonlyMap<string, string> | null>(null)

const ABOUT_TIMEOUT_MS = 5000
const POLL_MS = 500
const ROOM_POLL_MS = 2000
const POLL_TIMEOUT_MS = 5000

let isPolling = false

/** The answer of `GET /about`. Rejects if there is none. */
export async function readAbout(): Promise<unknown> {
  const body = await read('./about', ABOUT_TIMEOUT_MS)
  server.value = serverOf(body)
  if (server.value.isSupervisor && !server.value.isGuest && !isPolling) {
    isPolling = true
    void poll(POLL_MS, readProcesses)
    if (server.value.room !== null) void poll(ROOM_POLL_MS, readRoom)
  }
  return body
}

function serverOf(body: unknown): Server {
  const { supervisor, guest, other_page: otherPage, room, start_command: start } = fieldsOf(body)
  const { address, code, warning } = fieldsOf(room)
  return {
    isSupervisor: supervisor === true,
    isGuest: guest === true,
    otherPage: textOf(otherPage),
    startCommand: textOf(start) || 'npm run nodes -- start',
    room:
      typeof address === 'string'
        ? { address, code: textOf(code), warning: textOf(warning) }
        : null,
  }
}

async function poll(everyMs: number, ask: () => Promise<void>): Promise<never> {
  for (;;) {
    if (!document.hidden) await ask()
    await new Promise((resolve) => setTimeout(resolve, everyMs))
  }
}

async function readProcesses(): Promise<void> {
  const states = await read('./nodes', POLL_TIMEOUT_MS).catch(() => null)
  const entries = Object.entries(fieldsOf(states)).map(([id, is]) => [id, textOf(is)] as const)
  processes.value = states === null ? null : new Map(entries)
}

async function readRoom(): Promise<void> {
  const known = server.peek()
  const told = await read('./about', POLL_TIMEOUT_MS).then(serverOf, () => known)
  // A new value would draw every row and every tile again.
  if (JSON.stringify(told) !== JSON.stringify(known)) server.value = told
}

async function read(url: string, timeoutMs: number): Promise<unknown> {
  const response = await fetch(url, { cache: 'no-store', signal: AbortSignal.timeout(timeoutMs) })
  if (!response.ok) throw new Error(`answer ${response.status}`)
  return response.json()
}

import { signal } from '@preact/signals'
import { fieldsOf, textOf } from './model/json.ts'

/** What the supervisor of `npm start` adds to `GET /about`. At a node's own address, and behind nginx, nothing is set. */
export interface Server {
  readonly isSupervisor: boolean
  /** The viewer is a guest in a room. The server refuses what guests may not do; the page only does not offer it. */
  readonly isGuest: boolean
  /** The address of the page of the other half. Empty if there is none. */
  readonly otherPage: string
  /** For the teacher: the address of the room, and its QR code as the address of an image. */
  readonly room: { readonly address: string; readonly code: string } | null
}

export const server = signal<Server>(serverOf(null))

/** The state of each node's process, which only the supervisor knows, and tells only the teacher. Null: not known. */
export const processes = signal<ReadonlyMap<string, string> | null>(null)

const ABOUT_TIMEOUT_MS = 5000
const POLL_MS = 500
const POLL_TIMEOUT_MS = 5000

let isPolling = false

/** The answer of `GET /about`. Rejects if there is none. */
export async function readAbout(): Promise<unknown> {
  const body = await read('./about', ABOUT_TIMEOUT_MS)
  server.value = serverOf(body)
  if (server.value.isSupervisor && !server.value.isGuest && !isPolling) void pollProcesses()
  return body
}

function serverOf(body: unknown): Server {
  const { supervisor, guest, other_page: otherPage, room } = fieldsOf(body)
  const { address, code } = fieldsOf(room)
  return {
    isSupervisor: supervisor === true,
    isGuest: guest === true,
    otherPage: textOf(otherPage),
    room: typeof address === 'string' ? { address, code: textOf(code) } : null,
  }
}

async function pollProcesses(): Promise<never> {
  isPolling = true
  for (;;) {
    if (!document.hidden) {
      const states = await read('./nodes', POLL_TIMEOUT_MS).catch(() => null)
      const entries = Object.entries(fieldsOf(states)).map(([id, is]) => [id, textOf(is)] as const)
      processes.value = states === null ? null : new Map(entries)
    }
    await new Promise((resolve) => setTimeout(resolve, POLL_MS))
  }
}

async function read(url: string, timeoutMs: number): Promise<unknown> {
  const response = await fetch(url, { cache: 'no-store', signal: AbortSignal.timeout(timeoutMs) })
  if (!response.ok) throw new Error(`answer ${response.status}`)
  return response.json()
}

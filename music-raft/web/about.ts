import { signal } from '@preact/signals'
import { fieldsOf } from '../../common/web/model/json.ts'
import { readAbout, server } from '../../common/web/server.ts'

/** The answer of `GET /about`, which does not change while a node runs. docs/HTTP.md explains it. */
export interface About {
  readonly id: string
  readonly gateway: string | null
  readonly adminToken: boolean
  /** Whether its page can inject faults. */
  readonly faults: boolean
  /** Whether its page can start nodes. */
  readonly control: boolean
  /** Whether it records what happens. */
  readonly records: boolean
  readonly pages: ReadonlyMap<number, string>
}

/**
 * Null until the node has answered. It is kept when the node dies, because it has the addresses of the others.
 */
export const about = signal<About | null>(null)

export async function fetchAbout(): Promise<void> {
  try {
    about.value = aboutOf(await readAbout())
  } catch {
    // The next connection asks again.
  }
}

function aboutOf(body: unknown): About {
  const { id, gateway, admin_token, faults, control, records, nodes } = fieldsOf(body)
  const pages = new Map<number, string>()
  for (const { id, page } of Array.isArray(nodes) ? nodes : []) {
    if (typeof page === 'string' && /^https?:/.test(page)) pages.set(Number(id), page)
  }
  return {
    id: String(id ?? ''),
    gateway: typeof gateway === 'string' ? gateway : null,
    adminToken: admin_token === true,
    faults: faults === true,
    control: control === true,
    records: records === true,
    pages,
  }
}

export function throughGateway(): boolean {
  if (server.value.isSupervisor) return true
  const gateway = about.value?.gateway
  return gateway != null && new URL(gateway).origin === location.origin
}

/** The address of another node's page, if it is known. */
export function pageOf(id: number): string | null {
  return about.value?.pages.get(id) ?? null
}

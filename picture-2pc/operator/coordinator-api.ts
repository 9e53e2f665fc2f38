import { get, type IncomingMessage } from 'node:http'
import { get as getSecurely } from 'node:https'
import { json } from 'node:stream/consumers'
import { checkServerIdentity, type PeerCertificate } from 'node:tls'
import { z } from 'zod'
import { type Inventory, type InventoryNode, isLocal } from '../../common/operator/maintenance.ts'
import { ownCertificates } from '../../common/tls/own.ts'

/** Longer than the coordinator waits for a participant. */
const CALL_MS = 8000

const position = z.object({ log: z.string(), run: z.string(), position: z.number() })
const readiness = z.object({
  ready: z.boolean(),
  disk_full: z.boolean(),
  fenced: z.boolean(),
  participants: z.record(z.string(), z.string()),
})
/** Earlier releases do not say this. */
const about = z.object({
  coordinator: z
    .object({
      build: z.string(),
      log: z.string(),
      last_commits: z.record(z.string(), position),
      undelivered: z.array(z.string()),
    })
    .optional(),
})

export type CoordinatorReport = z.infer<typeof readiness> & z.infer<typeof about>

export function coordinatorOf(inventory: Inventory): InventoryNode {
  const [coordinator] = inventory.nodes
  if (coordinator === undefined) throw new Error('The pictures have no coordinator.')
  return coordinator
}

/** Rejects if the coordinator does not answer. */
export async function askCoordinator(inventory: Inventory): Promise<CoordinatorReport> {
  const ready = readiness.parse(await json(await request(inventory, '/readyz', CALL_MS)))
  const response = await request(inventory, '/participants', CALL_MS)
  if (response.statusCode !== 200) throw new Error(await refusalIn(response))
  return { ...ready, ...about.parse(await json(response)) }
}

/** The reason in an answer that is an error. */
export async function refusalIn(response: IncomingMessage): Promise<string> {
  const body = z.object({ error: z.string() }).safeParse(await json(response).catch(() => null))
  return body.data?.error ?? `HTTP ${response.statusCode}`
}

/** A GET to the coordinator. It fails, also while its body is read, if nothing arrives for `idleMs` milliseconds. */
export function request(
  inventory: Inventory,
  path: string,
  idleMs: number,
): Promise<IncomingMessage> {
  const { name, http } = coordinatorOf(inventory)
  const url = new URL(path, http ?? '')
  const token = inventory.nodes.filter(isLocal).find(({ env }) => env['API_TOKEN'])?.env[
    'API_TOKEN'
  ]
  const headers = token
    ? { authorization: `Basic ${Buffer.from(`:${token}`).toString('base64')}` }
    : {}
  // An agent of its own, because the usual one may go through a proxy.
  const options = { headers, agent: false, timeout: idleMs } as const
  const tls = {
    ...ownCertificates()?.contents,
    checkServerIdentity: (_host: string, shown: PeerCertificate) =>
      checkServerIdentity(name, shown),
  }
  return new Promise((resolve, reject) => {
    const call =
      url.protocol === 'https:' ? getSecurely(url, { ...options, ...tls }) : get(url, options)
    call.on('timeout', () => call.destroy(new Error('no answer in time')))
    call.on('error', reject).on('response', resolve)
  })
}

import { once } from 'node:events'
import { get, type IncomingMessage } from 'node:http'
import { get as getSecurely } from 'node:https'
import type { Inventory } from '../../common/operator/maintenance.ts'
import { ownCertificates } from '../../common/tls/own.ts'
import { nodeNamed, sharedSettings } from './survey.ts'

/** A GET at a node, with the token and the certificate of the cluster. It fails after `idleMs` without progress. */
export async function httpGet(
  inventory: Inventory,
  name: string,
  path: string,
  idleMs: number,
): Promise<IncomingMessage> {
  const token = sharedSettings(inventory)?.API_TOKEN
  const headers = token === undefined ? {} : { authorization: `Bearer ${token}` }
  const options = { headers, agent: false, timeout: idleMs }
  const tls = ownCertificates()?.contents
  const url = `${nodeNamed(inventory, name).http}${path}`
  const request = tls === undefined ? get(url, options) : getSecurely(url, { ...options, ...tls })
  request.on('timeout', () => request.destroy(new Error('no answer in time')))
  const [response] = (await once(request, 'response')) as [IncomingMessage]
  request.on('error', (error) => response.destroy(error))
  return response
}

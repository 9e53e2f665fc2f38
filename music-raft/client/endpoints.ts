import { SIXTH } from '../../common/sixth-node.ts'

/** A node as a client reaches it. */
export interface Endpoint {
  /** The node's id. In a list without ids, the nodes are 1, 2, 3 … in the given order. */
  readonly id: number
  /** `host:port` */
  readonly address: string
}

const FIRST_IDS = [1, 2, 3, 4, 5]
const onHost = (id: number): string => `localhost:${50_050 + id}`
const inContainer = (id: number): string => `raft-node${id}:50051`

/** The ports that the compose file and `npm start` publish. */
export const DEFAULT_ENDPOINTS = FIRST_IDS.map(onHost).join(',')
/** The default list after it has got the sixth node. */
export const DEFAULTS_WITH_SIXTH = `${DEFAULT_ENDPOINTS},${onHost(SIXTH.id)}`

/** The endpoint of the sixth node that goes with the default list, or with that of the containers. null: any other list. */
export function sixthEndpoint(list: readonly Endpoint[]): Endpoint | null {
  if (list.map(({ id }) => id).join() !== FIRST_IDS.join()) return null
  const at = [onHost, inContainer].find((of) => list.every(({ id, address }) => address === of(id)))
  return at === undefined ? null : { id: SIXTH.id, address: at(SIXTH.id) }
}

/**
 * Reads `host:port,…` or `id=host:port,…`, which may end with a comma. Throws an Error that says what is allowed.
 */
export function parseEndpoints(text: string): readonly Endpoint[] {
  const parts = text.replace(/,\s*$/, '').split(',')
  const endpoints = parts.map((part, index) => parseEndpoint(part.trim(), index + 1))
  for (const key of ['id', 'address'] as const) {
    const values = endpoints.map((endpoint) => endpoint[key])
    const twice = values.find((value, index) => values.indexOf(value) < index)
    if (twice !== undefined) throw new Error(`the list of endpoints has the ${key} ${twice} twice`)
  }
  return endpoints
}

const ENDPOINT = /^(?:(\d{1,9})=)?(\[[0-9A-Fa-f:.]+\]|[0-9A-Za-z._-]+):(\d{1,5})$/

function parseEndpoint(text: string, position: number): Endpoint {
  const [, id, host, port] = ENDPOINT.exec(text) ?? []
  if (host === undefined || Number(port) < 1 || Number(port) > 65_535) {
    throw new Error(
      `${JSON.stringify(text)} is no endpoint: allowed is a list like localhost:50051,localhost:50052`,
    )
  }
  return { id: id === undefined ? position : Number(id), address: `${host}:${Number(port)}` }
}

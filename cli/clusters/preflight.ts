import { lookup } from 'node:dns/promises'
import { join } from 'node:path'
import { messageOf } from '../../common/errors.ts'
import { mayListenUnprotected } from '../../common/process/exposure.ts'
import { addressUnavailableText } from '../../common/process/listen-error.ts'
import { readTlsSetup } from '../tls/tls-setup.ts'
import { type Cluster, clusters } from './clusters.ts'
import { portAdvice } from './port-advice.ts'
import { type Listener, listenError, portsFree, ReservedPort } from './ports.ts'

/** Where the nodes are to listen. Some shells set HOST by themselves, so it alone opens no unprotected node. */
export function hostOf(
  { HOST, LOCAL_PORTS, TLS_CERT }: NodeJS.ProcessEnv,
  certificates: string,
): string {
  const isProtected = Boolean(TLS_CERT) || readTlsSetup(certificates) !== null
  return HOST && (isProtected || mayListenUnprotected(HOST, LOCAL_PORTS)) ? HOST : '127.0.0.1'
}

/**
 * Resolves with the address where the nodes will listen and find each other.
 * Rejects if the clusters with these names cannot be started now, and says why.
 */
export async function preflight(
  names: readonly string[],
  environment: NodeJS.ProcessEnv,
  data: string,
  certificates = join(data, 'certificates'),
): Promise<string> {
  const host = await addressOf(hostOf(environment, certificates))
  const chosen = chosenOf(names, clusters(data))
  try {
    await portsFree(listenersOf(chosen), host, console.error)
    return host
  } catch (error) {
    const refusal = {
      data,
      host,
      names: chosen.map(([name]) => name),
      isReserved: error instanceof ReservedPort,
    }
    throw new Error(`${messageOf(error)}.\n${await portAdvice(refusal)}`)
  }
}

function listenersOf(chosen: ReturnType<typeof chosenOf>): readonly Listener[] {
  return chosen.flatMap(([name, { members, control }]) => [
    ...members,
    { name: `start ${name}`, ports: { control: control.port } },
  ])
}

/** A name can have several addresses, and all nodes must use the same one. */
export async function addressOf(name: string): Promise<string> {
  try {
    const { address } = await lookup(name, { verbatim: false })
    const error = await listenError(0, address)
    if (error !== null) throw error
    return address
  } catch (error) {
    throw new Error(`${addressUnavailableText(name, messageOf(error))}.`)
  }
}

/** The clusters that the arguments name. All of them, if none is named. */
export function chosenOf(
  words: readonly string[],
  all: Readonly<Record<string, Cluster>>,
): readonly (readonly [string, Cluster])[] {
  const named = Object.entries(all).filter(([name]) => words.includes(name))
  return named.length === 0 ? Object.entries(all) : named
}

import { main } from '../music-raft/client/main.ts'
import { clusters, reachable } from './clusters.ts'
import { askControl } from './control.ts'
import type { Places } from './places.ts'
import { readProtection } from './protection.ts'

/**
 * The command line of the music queue. It uses the certificate that the word `certificates` has made for you, unless
 * TLS_CERT is set. An empty TLS_CERT means no certificate. Without QUEUE_ENDPOINTS it asks the nodes that `start` runs,
 * wherever they listen. `name` is how people call it.
 */
export async function client(
  words: readonly string[],
  { data, certificates }: Places,
  { name, environment }: { readonly name: string; readonly environment: NodeJS.ProcessEnv },
): Promise<void> {
  if (environment['TLS_CERT'] === undefined) {
    Object.assign(environment, readProtection(certificates)?.env('client'))
  }
  const { control, members } = clusters(data)['raft'] ?? {}
  const running = control && (await askControl(control, 'GET', '/nodes'))
  const host = running?.[0]?.host ?? '127.0.0.1'
  if (host !== '127.0.0.1') {
    const endpoints = members?.map(({ ports }) => `${reachable(host)}:${ports['gRPC']}`)
    environment['QUEUE_ENDPOINTS'] ||= endpoints?.join(',')
  }
  await main(words, environment, name)
}

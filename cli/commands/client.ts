import { main } from '../../music-raft/client/main.ts'
import { clusters, endpointsOf } from '../clusters/clusters.ts'
import type { Directories } from '../clusters/directories.ts'
import { hasPortMap } from '../clusters/port-map.ts'
import { askControl } from '../processes/control.ts'
import { readTlsSetup } from '../tls/tls-setup.ts'

/**
 * The command line of the music queue. It uses the certificate that the subcommand `certificates` has made for you,
 * unless TLS_CERT is set. An empty TLS_CERT means no certificate. Without QUEUE_ENDPOINTS it asks the nodes that
 * `start` runs, wherever they listen. `name` is how people call it.
 */
export async function client(
  words: readonly string[],
  { data, certificates }: Directories,
  { name, environment }: { readonly name: string; readonly environment: NodeJS.ProcessEnv },
): Promise<void> {
  if (environment['TLS_CERT'] === undefined) {
    Object.assign(environment, readTlsSetup(certificates)?.env('client'))
  }
  const { control, members = [], joiner } = clusters(data)['raft'] ?? {}
  const running = control && (await askControl(control, 'GET', '/nodes'))
  const host = running?.[0]?.host ?? '127.0.0.1'
  const hasSixth = members.some((member) => member.name === joiner?.name)
  if (host !== '127.0.0.1' || hasPortMap(data) || hasSixth) {
    environment['QUEUE_ENDPOINTS'] ||= endpointsOf(members, host)
  }
  await main(words, environment, name)
}

import assert from 'node:assert/strict'
import { main } from '../../music-raft/client/main.ts'
import { clusters, endpointsOf, peerAddressOf, presentMembers } from '../clusters/clusters.ts'
import type { Directories } from '../clusters/directories.ts'
import { hasPortMap } from '../clusters/port-map.ts'
import { findStart, whereItRuns } from '../processes/control.ts'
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
  const { raft } = clusters(data)
  assert(raft?.joiner !== undefined)
  const { control, joiner } = raft
  const found = await findStart(control)
  const running = found?.nodes ?? null
  const namesNodes =
    environment['QUEUE_ENDPOINTS'] || words.some((word) => /^--endpoints(=|$)/.test(word))
  if (found !== null && running === null && !namesNodes) {
    console.error(`raft runs, but not with these data. ${whereItRuns(control, found)}`.trim())
  }
  const members = presentMembers(raft, running)
  const host = running?.[0]?.host ?? '127.0.0.1'
  const hasSixth = members.some((member) => member.name === joiner.name)
  if (host !== '127.0.0.1' || hasPortMap(data) || hasSixth) {
    environment['QUEUE_ENDPOINTS'] ||= endpointsOf(members, host)
  }
  const addresses = {
    firstNode: endpointsOf(members.slice(0, 1), host),
    sixthPeer: peerAddressOf(joiner, host),
  }
  await main(words, environment, name, running && addresses)
}

import { OLDEST_PEER } from '../oldest-peer.ts'
import { Refusal } from './maintenance.ts'

/**
 * Throws a Refusal if a running node is older than the oldest supported peer, because a field that it does not send
 * would read as 0 in a plan. `build` is what the node says of itself (version.ts); '': nothing.
 */
export function refuseOldNode(name: string, build: string): void {
  const [release = ''] = build.split(' ')
  if (release.localeCompare(OLDEST_PEER.release, 'en', { numeric: true }) >= 0) return
  throw new Refusal(
    `${name} runs a version that is older than ${OLDEST_PEER.release}. Stop all nodes, and start this version on the same data (docs/UPGRADING.md).`,
  )
}

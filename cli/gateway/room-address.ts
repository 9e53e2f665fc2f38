import { BlockList, isIPv4 } from 'node:net'
import type { NetworkInterfaceInfo } from 'node:os'

const PRIVATE = new BlockList()
PRIVATE.addSubnet('10.0.0.0', 8)
PRIVATE.addSubnet('172.16.0.0', 12)
PRIVATE.addSubnet('192.168.0.0', 16)

/** The names that Linux, macOS and Windows give to the networks of containers, virtual machines and tunnels. */
const VIRTUAL =
  /^(docker|br-|virbr|lx[cd]br|podman|cni|vbox|vmnet|bridge|u?tun|tap|ppp|wg|zt|tailscale)|vEthernet|VirtualBox|VMware|VPN/i

type Interfaces = NodeJS.Dict<readonly Pick<NetworkInterfaceInfo, 'address'>[]>

/**
 * The private addresses at which the room can be opened, the likeliest first. `host`: the address in HOST. If it names
 * one network, that one is meant. Throws if there is none.
 */
export function roomAddresses(host: string, interfaces: Interfaces): readonly string[] {
  if (isPrivate(host)) return [host]
  if (!/^(127\.|0\.0\.0\.0$|::1?$)/.test(host)) {
    throw new Error(
      `--room lets everybody in without a password, so it needs a private address, and HOST is ${host}. Leave HOST empty.`,
    )
  }
  const found = Object.entries(interfaces)
    .sort(([a], [b]) => Number(VIRTUAL.test(a)) - Number(VIRTUAL.test(b)))
    .flatMap(([, addresses = []]) => addresses.map(({ address }) => address).filter(isPrivate))
  if (found.length > 0) return found
  throw new Error(
    '--room needs a private address (10.…, 172.16.… to 172.31.…, or 192.168.…), and this machine has none. Join the Wi-Fi of the room, or the hotspot of a phone.',
  )
}

function isPrivate(address: string): boolean {
  return isIPv4(address) && PRIVATE.check(address)
}

import { BlockList, isIPv4 } from 'node:net'
import type { NetworkInterfaceInfo } from 'node:os'

/** The Internet does not route these. Campus networks often use the last IPv4 range (RFC 6598). */
const PRIVATE = new BlockList()
PRIVATE.addSubnet('10.0.0.0', 8)
PRIVATE.addSubnet('172.16.0.0', 12)
PRIVATE.addSubnet('192.168.0.0', 16)
PRIVATE.addSubnet('100.64.0.0', 10)
PRIVATE.addSubnet('fc00::', 7, 'ipv6')
/** A machine gives itself such an address when it gets none from a network. */
const LINK_LOCAL = /^(169\.254\.|fe80:)/

/** The names that Linux, macOS and Windows give to the networks of containers, virtual machines and tunnels. */
const VIRTUAL =
  /^(docker|br-|virbr|lx[cd]br|incusbr|podman|cni|vbox|vmnet|bridge|u?tun|cscotun|gpd|tap|ppp|ipsec|wg|zt|tailscale)|vEthernet|VirtualBox|VMware|VPN/i
/** A tunnel has no hardware address. WSL 2 has one of Hyper-V, and calls its network eth0. */
const VIRTUAL_HARDWARE = /^(00:00:00:00:00:00|00:15:5d:)/

type Interfaces = NodeJS.Dict<readonly Pick<NetworkInterfaceInfo, 'address' | 'internal' | 'mac'>[]>

/**
 * The address of the room, and then those that HOST could choose instead. `host`: the address that HOST leads to. If it
 * names one network, that one is meant. A public address is taken only if HOST has it written out, because some shells
 * export the machine's name there. Throws if there is none.
 */
export function roomAddresses(
  host: string,
  interfaces: Interfaces,
  isWrittenOut = true,
): readonly string[] {
  const isMeant = isWrittenOut || isPrivate(host) || LINK_LOCAL.test(host)
  if (isMeant && !/^(127\.|0\.0\.0\.0$|::1?$)/.test(host)) return [host]
  const all = candidates(interfaces).map(({ address }) => address)
  const chosen = all.find(isPrivate)
  if (chosen !== undefined) return [chosen, ...all.filter((address) => address !== chosen)]
  const orPublic =
    all.length === 0 ? '' : ` Or set HOST=${all[0]}, which may let in the whole Internet.`
  throw new Error(
    `--room needs a private address, and this machine has none. Join the Wi-Fi of the room, or the hotspot of a phone.${orPublic}`,
  )
}

/** What the teacher must know about the address of the room now. Null: nothing. */
export function roomWarning(room: string, interfaces: Interfaces): string | null {
  const own = listed(interfaces).find(({ address }) => address === room)
  if (own === undefined) {
    return `This machine no longer has the address ${room}, so no guest reaches the room. Join that network again, or start again.`
  }
  if (!isPrivate(room) && !LINK_LOCAL.test(room)) {
    return `${room} is a public address: everybody on the Internet can come in, unless a firewall keeps them out.`
  }
  if (!own.isVirtual) return null
  const physical = candidates(interfaces).find(({ isVirtual }) => !isVirtual)
  const advice = physical
    ? `For ${physical.name}, start with HOST=${physical.address}.`
    : 'See docs/ROOM.md.'
  return `${room} belongs to a virtual network (${own.name}), which phones probably cannot reach. ${advice}`
}

/** Physical networks come first. */
function candidates(interfaces: Interfaces): ReturnType<typeof listed> {
  return listed(interfaces)
    .filter(({ address, internal }) => !internal && isIPv4(address) && !LINK_LOCAL.test(address))
    .sort((a, b) => Number(a.isVirtual) - Number(b.isVirtual))
}

function listed(
  interfaces: Interfaces,
): { name: string; address: string; internal: boolean; isVirtual: boolean }[] {
  return Object.entries(interfaces).flatMap(([name, addresses = []]) =>
    addresses.map(({ address, internal, mac }) => {
      const isVirtual = internal || VIRTUAL.test(name) || VIRTUAL_HARDWARE.test(mac)
      return { name, address, internal, isVirtual }
    }),
  )
}

function isPrivate(address: string): boolean {
  return PRIVATE.check(address, isIPv4(address) ? 'ipv4' : 'ipv6')
}

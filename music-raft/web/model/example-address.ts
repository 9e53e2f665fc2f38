import type { Member } from '../../raft/messages.ts'

/** The address that node `id` would have if it followed the members, whose ids are in their ports or in their host names. */
export function exampleAddress(members: readonly Member[], id: number): string {
  const byPort = (member: Member) =>
    member.address.replace(/\d+$/, (port) => String(Number(port) - member.id + id))
  const byHost = (member: Member) =>
    member.address.replace(
      new RegExp(`([a-z_-])${member.id}(?=[.:])`, 'i'),
      (_, before) => `${before}${id}`,
    )
  for (const rule of [byHost, byPort]) {
    const [guess, other] = new Set(members.map(rule))
    const isFree = !members.some(({ address }) => address === guess)
    if (guess !== undefined && other === undefined && isFree) return guess
  }
  return 'host:port'
}

/** Why a new node cannot have this id or this address. '' if it can. */
export function clashOf(members: readonly Member[], { id, address }: Member): string {
  if (members.some((member) => member.id === id)) return `Node ${id} is a member already.`
  const plain = (text: string) =>
    text
      .toLowerCase()
      .replace(/^localhost:/, '127.0.0.1:')
      .replace(/:0+(?=\d+$)/, ':')
  const owner = members.find((member) => plain(member.address) === plain(address))
  return owner === undefined ? '' : `Node ${owner.id} has this address. Each node needs its own.`
}

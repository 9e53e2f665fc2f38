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

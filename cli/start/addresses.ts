// What `start` says about its addresses.
import { generate } from 'lean-qr'
import { type Member, reachable, siteOf } from '../clusters/clusters.ts'
import type { Gateway } from '../gateway/gateway.ts'
import { ROOTS } from '../gateway/listener.ts'

/** All addresses of a node, its page first. */
export function listed(ports: Member['ports'], host: string): string {
  const at = reachable(host)
  const urls = Object.entries(ports).map(([what, port]) =>
    what.startsWith('HTTP')
      ? `${what.toLowerCase()}://${siteOf(host)}:${port}`
      : `${what} ${at}:${port}`,
  )
  return urls.join(', ')
}

/** The sentence that names the page of each cluster. In a room, the pictures' address too must work while their node is down. */
export function pagesOf(
  members: readonly Member[],
  host: string,
  { teacher, room }: Pick<Gateway, 'teacher' | 'room'>,
): string {
  const atGateway: Readonly<Record<string, string | null>> = {
    'the music': teacher,
    'the pictures': teacher && room && teacher + ROOTS.pictures,
  }
  const pages = members.flatMap(({ page, ports }) => {
    const [own] = listed(ports, host).split(', ')
    return page === undefined ? [] : [`${page} at ${atGateway[page] ?? own}`]
  })
  return `Open ${pages.join(', ')}.`
}

/** The sentences that say who can do what in a room. */
export function invitationTo(room: string): string {
  return `Everybody in this network can now look, search, add, vote, upload and like at ${room} without a password. Everything else works only on this machine.`
}

/** Scanners need a light margin around a code. */
const MARGIN = 2

/** A QR code for a terminal. Each character is two modules, one above the other, and draws the light ones. */
export function codeOf(address: string): readonly string[] {
  const code = generate(address)
  const size = code.size + 2 * MARGIN
  const isDark = (x: number, y: number) => y >= size || code.get(x - MARGIN, y - MARGIN)
  const character = (x: number, y: number) =>
    '█▄▀ '[Number(isDark(x, y)) + 2 * Number(isDark(x, y + 1))]
  return Array.from({ length: Math.ceil(size / 2) }, (_, row) =>
    Array.from({ length: size }, (_, x) => character(x, 2 * row)).join(''),
  )
}

// The listener of the room. All its callers are guests, whatever they send and wherever they come from.
import type { AdmissionQueue } from '../../common/admission-queue.ts'
import { refuseBody } from '../../common/http/body.ts'
import { send } from '../../common/http/response.ts'
import { fieldsOf, parsed } from '../../common/web/model/json.ts'
import { type GuestLimits, guestOf } from './guest-limits.ts'
import { lookUp } from './guest-list.ts'
import type { Exchange, Half, Passed } from './half.ts'
import { type Halves, otherPage, type Rights } from './listener.ts'
import { NoAnswer, Refusal } from './refusal.ts'

/** The fields of a node's `GET /about` that a guest sees. */
const ABOUT = ['id', 'limits', 'node', 'started_at', 'participants', 'max_picture_bytes']

export function guestRights(halves: Halves, limits: GuestLimits): Rights {
  return {
    isSecureContext: false,
    answer: async (half, exchange) => {
      const { method = '', headers } = exchange.request
      const listed = lookUp(half.name, { ...exchange, method, headers })
      if (listed === null) throw new Refusal('NOT_FOR_GUESTS')
      const { kind, passed } = listed
      const permit = (queue: AdmissionQueue) => holdPermit(queue, exchange)
      switch (kind) {
        case 'about':
          await permit(half.name === 'music' ? limits.calls : limits.reads)
          return about(halves, half, exchange)
        case 'events':
          await permit(limits.streams)
          return half.serveEvents(exchange, { compresses: true })
        case 'read':
          await permit(limits.reads)
          return half.read(exchange, passed)
        case 'call':
          await permit(limits.calls)
          return void (await half.change(exchange, passed, await half.callBody(exchange)))
        case 'songs':
          await permit(limits.calls)
          return addSongs(half, exchange, passed, limits)
        case 'like':
          await permit(limits.likes)
          await refuseBody(exchange.request)
          return void (await half.change(exchange, passed, Buffer.alloc(0)))
        case 'upload':
          await permit(limits.uploads)
          return upload(half, exchange, passed, limits)
      }
    },
  }
}

/** The guest keeps the permit until it has read the response, because that holds memory here. */
function holdPermit(queue: AdmissionQueue, { request, response }: Exchange): Promise<void> {
  const ticket = queue.enter({ connection: guestOf(request.socket) })
  if (response.destroyed) ticket.release()
  else response.once('close', () => ticket.release())
  return ticket.admitted
}

async function about(halves: Halves, half: Half, exchange: Exchange): Promise<void> {
  const shown = Object.entries(await half.about()).filter(([key]) => ABOUT.includes(key))
  const own = { supervisor: true, guest: true, other_page: otherPage(halves, half) }
  const body = { ...Object.fromEntries(shown), ...own }
  send(exchange.request, exchange.response, { status: 200, body })
}

/** Songs count, so that nobody fills the queue. Those that were certainly refused do not. */
async function addSongs(
  half: Half,
  exchange: Exchange,
  passed: Passed,
  { songs }: GuestLimits,
): Promise<void> {
  const guest = guestOf(exchange.request.socket)
  const body = await half.callBody(exchange)
  // A node's decoder also skips a byte order mark.
  const { tracks } = fieldsOf(parsed(new TextDecoder().decode(body)))
  const count = Array.isArray(tracks) ? tracks.length : 1
  if (!songs.take(guest, count)) throw new Refusal('ALLOWANCE_USED')
  try {
    const status = await half.change(exchange, passed, body)
    if (status !== 200 && status !== 504) songs.giveBack(guest, count)
  } catch (error) {
    if (!(error instanceof NoAnswer || exchange.signal.aborted)) songs.giveBack(guest, count)
    throw error
  }
}

/** The bytes that a node has got count, whatever becomes of them. */
async function upload(
  half: Half,
  exchange: Exchange,
  passed: Passed,
  limits: GuestLimits,
): Promise<void> {
  const { bytes } = limits
  const { request } = exchange
  const guest = guestOf(request.socket)
  let unsent = Number(request.headers['content-length'])
  if (!Number.isSafeInteger(unsent)) throw new Refusal('LENGTH_REQUIRED')
  if (!bytes.take(guest, unsent)) throw new Refusal('ALLOWANCE_USED')
  const count = (chunk: Buffer) => {
    unsent -= chunk.byteLength
  }
  request.pause().on('data', count)
  try {
    await limits.withDiskSpace(unsent, () => half.change(exchange, passed))
  } finally {
    request.off('data', count)
    bytes.giveBack(guest, unsent)
  }
}

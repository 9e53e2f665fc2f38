import type { Outcome } from './outbox.ts'
import type { Listed } from './whole-queue.ts'

export interface PlayCalls {
  /** One attempt, always with the same request id. So at most one of the two methods takes effect. */
  send(rpc: 'PlayTrack' | 'PlayNext', body: object): Promise<Outcome>
  /** The beginning of the queue. Rejects without an answer. */
  read(): Promise<Listed>
}

/** The cluster has a node of an older release, or the gateway has passed the call to one. */
const TOO_OLD: ReadonlySet<string> = new Set(['UPGRADE_UNFINISHED', 'NO_ROUTE'])

/**
 * Returns a function that makes one attempt to play this song. If the cluster does not take PlayTrack yet, it sends
 * PlayNext, but only while that song is the next. Two people can then still skip a song if they press at the same moment.
 */
export function playAttempts(id: string, { send, read }: PlayCalls): () => Promise<Outcome> {
  /** A PlayNext may have taken effect. Only the same request can find that out. */
  let isUnsure = false
  return async () => {
    if (!isUnsure) {
      const outcome = await send('PlayTrack', { id })
      if (outcome.kind !== 'refused' || !TOO_OLD.has(outcome.code ?? '')) return outcome
      const queue = await read().catch(() => null)
      if (queue?.confirmed !== true) return { kind: 'later', message: 'the queue cannot be read' }
      if (queue.items[0]?.id !== id) return { kind: 'refused', message: 'it is no longer next' }
    }
    const outcome = await send('PlayNext', {})
    isUnsure ||= outcome.kind === 'unknown'
    const isOther = outcome.kind === 'done' && outcome.played !== id
    return isOther
      ? { ...outcome, message: 'another song was next by then, and was played' }
      : outcome
  }
}

import { CodedError } from '../../common/errors.ts'
import { loadFastMessage } from '../../common/rpc/proto.ts'
import type { QueueResponse } from '../../protos/types/queue/QueueResponse.ts'
import { replyOf } from '../queue/command.ts'
import { messageOf, type Outcome, type OutcomeCode } from '../queue/outcome.ts'
import type { QueueMachine } from '../queue/queue.ts'
import { EMPTY_TRACK, type Track } from '../queue/track.ts'
import { SessionExpired } from '../shell/requests/errors.ts'
import { queueService } from './wire/queue-wire.ts'

/** The response to a write lists at most this many tracks. */
const LISTED = 50

const { AddTracks, PlayNext } = queueService.definition
const queueResponse = loadFastMessage<QueueResponse, object>('queue.proto', 'queue.QueueResponse')

/** Builds the encoded responses to writes. */
export class ResponseEncoder {
  readonly #replica: { readonly machine: QueueMachine }
  /** The first tracks of the queue as they were last encoded. They are encoded again only after a change. */
  #head: readonly Track[] = []
  #encodedHead: Uint8Array = Buffer.alloc(0)

  constructor(replica: { readonly machine: QueueMachine }) {
    this.#replica = replica
  }

  /**
   * Throws CodedError NOT_APPLIED if the queue refused the command and the reply has no field to say so.
   * @param brief without the first tracks of the queue
   */
  encode(method: string, outcome: Outcome, brief: boolean): Buffer {
    const { code, track, codes, total } = outcome
    if (code === 'FORGOTTEN') throw new SessionExpired()
    const message = messageOf(outcome)
    const reply = replyOf(method)
    switch (reply) {
      case 'Track':
        // A refusal must not look like an empty queue.
        if (code !== 'OK' && code !== 'QUEUE_EMPTY') throw new CodedError('NOT_APPLIED', message)
        return PlayNext.responseSerialize(track ?? EMPTY_TRACK)
      case 'AddTracksResponse': {
        const all = codes.map(codeForClients)
        return AddTracks.responseSerialize({
          message,
          code: codeForClients(code),
          codes: all,
          total,
        })
      }
      case 'QueueResponse':
        return this.#changed(outcome, message, brief)
      default:
        reply satisfies undefined
        throw new CodedError('INTERNAL', `${method} writes no command`)
    }
  }

  /**
   * `message`, `position` and `total` are those of the moment when the change was applied, also if that was an
   * earlier attempt of the same request. The tracks are the current ones.
   */
  #changed({ code, id, position, total, order }: Outcome, message: string, brief: boolean): Buffer {
    const { machine } = this.#replica
    const head: readonly Track[] = brief
      ? []
      : machine.queuePage({ offset: 0, limit: LISTED }).tracks
    const about = machine.track(id)
    const answer = queueResponse.serialize({
      message,
      code: codeForClients(code),
      position,
      total,
      order,
      queue: about === null || head.includes(about) ? [] : [about],
    })
    // In protobuf, two encoded messages in a row are one message with both lists.
    return brief ? answer : Buffer.concat([this.#encodeHead(head), answer])
  }

  #encodeHead(head: readonly Track[]): Uint8Array {
    const before = this.#head
    if (head.length !== before.length || head.some((track, at) => track !== before[at])) {
      this.#head = head
      this.#encodedHead = queueResponse.serialize({ queue: [...head] })
    }
    return this.#encodedHead
  }
}

function codeForClients(code: OutcomeCode): string {
  return code === 'OK' ? 'APPLIED' : code
}

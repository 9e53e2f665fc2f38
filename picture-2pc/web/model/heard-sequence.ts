import type { Sequence } from '../../../common/sequence/sequence.ts'
import type { Trace } from '../../../common/sequence/trace.ts'
import type { PictureTraceEvent } from '../../diagram/events.ts'
import { pictureSequence } from '../../diagram/sequence.ts'
import type { Operation } from '../../protocol/messages.ts'
import { reasonWords } from '../../shell/reason-words.ts'
import type { Moment } from './moment.ts'
import type { Transaction } from './transaction.ts'

/** The diagram of what this page has heard, for when the coordinator is dead or the nodes keep no trace of it. */
export function heardSequence(transaction: Transaction, names: readonly string[]): Sequence {
  const { transactionId: which, lanes, gaps, leftOut } = transaction
  const events = [...lanes.values()].flat().flatMap((moment) => eventsOf(moment, transaction))
  const nodes = names.map((node) => ({ node, absence: null, startedAt: 0, aheadMs: 0 }))
  const missing = gaps + leftOut === 0 ? '' : ' The page has missed some events.'
  return {
    ...pictureSequence({ subject: 'transaction', which, nodes, events }),
    remarks: [`This diagram shows only the events that this page has heard.${missing}`],
  }
}

function eventsOf(
  { node, time, what }: Moment,
  { transactionId, filename, parts }: Transaction,
): Trace<PictureTraceEvent>['events'] {
  const head = { node, time, transactionId }
  switch (what.kind) {
    case 'began':
      return [{ ...head, ...what, filename, operation: what.operation as Operation['kind'] }]
    case 'message':
      return [{ ...head, ...what, reason: parts.get(what.from)?.reason ?? '' }]
    case 'voted': {
      if (what.vote !== 'none') return []
      const vote = { vote: what.vote, reason: reasonWords(what.reason) }
      return [{ ...head, kind: 'voted', from: what.from, vote }]
    }
    case 'deliveryFailed':
      return [{ ...head, ...what, reason: reasonWords(what.reason) }]
    case 'decided':
      if (what.by === '') return [{ ...head, kind: 'decided', decision: what.decision }]
      return [{ ...head, ...what, filename }]
    case 'prepared':
    case 'stillInDoubt':
      return [{ ...head, ...what, filename }]
    case 'restarted':
      return [{ node, time, kind: 'fault', fault: 'start' }]
    default:
      return []
  }
}

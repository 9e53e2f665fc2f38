import type { Logger } from '../../common/process/logger.ts'
import type { CoordinatorEvent, Outcome } from '../protocol/coordinator-io.ts'
import { reasonWords } from '../shell/reason-words.ts'

/** Writes the log lines of the coordinator that are not about RPCs, in the words of the original system. */
export function logEvent(log: Logger, event: CoordinatorEvent): void {
  const { transactionId } = event
  switch (event.kind) {
    case 'began': {
      const { filename, operation } = event
      log.info(
        { transactionId, filename, operation },
        `--- Starting 2PC Transaction ${transactionId} for ${filename} ---`,
      )
      break
    }
    case 'voted':
      if (event.vote.vote === 'none')
        failed(log, event.transactionId, event.from, 'Voting', event.vote.reason)
      break
    case 'deliveryFailed':
      failed(log, event.transactionId, event.from, 'Decision', event.reason)
      break
    case 'decided':
    case 'acknowledged':
    case 'forgotten':
      break // the lines about RPCs show these
  }
}

/** Says who voted no, or else who did not vote. The outcome is known only after the GlobalAborts have been sent. */
export function logAbort(log: Logger, { transactionId, votes }: Outcome): void {
  if (!log.isLevelEnabled('info')) return
  const noes = votes.flatMap(([node, vote]) =>
    vote.vote === 'abort' ? `Node ${node} voted no: ${vote.reason || 'it gave no reason'}` : [],
  )
  const silences = votes.flatMap(([node, vote]) =>
    vote.vote === 'none' ? `Node ${node} did not vote: ${reasonWords(vote.reason)}` : [],
  )
  const why = noes.join('; ') || silences.join('; ') || 'the coordinator could not record a commit'
  log.info({ transactionId }, `Transaction ${transactionId} is aborted · ${why}`)
}

function failed(
  log: Logger,
  transactionId: string,
  peer: string,
  phase: 'Voting' | 'Decision',
  reason: string,
): void {
  log.warn(
    { transactionId, peer, phase },
    `Node ${peer} failed to respond (${phase}). · ${reason} · ${transactionId}`,
  )
}

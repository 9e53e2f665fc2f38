import { CodedError, messageOf } from '../../common/errors.ts'
import { RUN_DOCTOR } from '../../common/run-doctor.ts'
import { REFUSAL_TEXT } from '../shell/requests/errors.ts'
import { Refused } from '../shell/requests/pending-requests.ts'

/** The shell words its messages for the servers of this project, which have settings and a command line. */
const TERMS: readonly (readonly [RegExp | string, string])[] = [
  [/\bDATA_DIR\b/g, 'dataDir'],
  [/\bNODE_ID\b/g, 'id'],
  [/\bPEERS\b/g, 'peers'],
  [/\bHOST\b/g, 'host'],
  [/\bTLS_CERT\b/g, 'tls.certFile'],
  [/\bTLS_KEY\b/g, 'tls.keyFile'],
  [/\bTLS_CA\b/g, 'tls.caFile'],
  [` ${RUN_DOCTOR}`, ''],
]

/** A message of the shell, in the terms of the library's options. */
export function reworded(text: string): string {
  return TERMS.reduce((result, [term, ours]) => result.replaceAll(term, ours), text)
}

const REFUSALS: Partial<Record<Refused['reason'], string>> = {
  ...REFUSAL_TEXT,
  tailFull: 'the leader has too many writes that are not committed',
  logFull: 'the log of the leader is full until it has written a snapshot',
}
const NO_LEADER = 'this node reaches no leader that a majority follows'

/** Says to a user of the library why something failed. */
export function explain(error: unknown): string {
  if (error instanceof Refused) return REFUSALS[error.reason] ?? NO_LEADER
  return mayHaveEffect(error) && error instanceof CodedError
    ? NO_LEADER
    : reworded(messageOf(error))
}

/** Whether a request that the shell rejected with this error may be in the log. */
export function mayHaveEffect(error: unknown): boolean {
  if (error instanceof CodedError) return ['OUTCOME_UNKNOWN', 'INTERNAL'].includes(error.code)
  return !(error instanceof Refused)
}

/**
 * The handshake decides which disks may work together.
 *
 * Presumed abort is right only if the coordinator's log has every commit. A disk that was put back breaks that:
 * 1. Somebody copies the coordinator's disk. Then the coordinator commits T, and tells only n1.
 * 2. A coordinator starts on the copy. n2 asks about T. There is no record, so the answer is "abort".
 * A participant on a stale copy is as bad: it lacks commits that it has acknowledged, and nobody sends them again.
 *
 * So each side remembers a position in the log of the other, and lineage.ts tells whether a log has that position. Each
 * incarnation of the coordinator sends Hello to each participant twice. First it only asks what they remember. When all
 * have replied, it asks them to accept it. A participant votes for the one incarnation that it has accepted, and takes
 * decisions from no other. In both tables the first row that fits counts.
 *
 * The coordinator judges a reply (`judgeReply`):
 *
 * |    | the participant                                        | this log          | so this disk is          | verdict   |
 * |----|--------------------------------------------------------|-------------------|--------------------------|-----------|
 * | C1 | has accepted this incarnation                          |                   | in use                   | accepted  |
 * | C2 | has accepted nobody                                    |                   | its first                | supersede |
 * | C3 | remembers a position in this log                       | lacks it          | a stale copy             | fenced    |
 * | C4 | has last accepted this log, or last committed with it  |                   | the right one            | supersede |
 * | C5 | has left this incarnation for another log              | has no commits    | a spare; the other runs  | fenced    |
 * | C6 |                                                        | has no commits    | new, after a loss        | supersede |
 * | C7 | has no commits                                         |                   | the right one            | supersede |
 * | C8 | has another disk than at its last commit with this log |                   | of another cluster       | foreign   |
 * | C9 | (otherwise) has since committed with another log       |                   | replaced                 | fenced    |
 *
 * One verdict `fenced` fences the coordinator: it begins no transactions and asks nobody to accept it. So does
 * `foreign`, unless some participant has accepted this log. Then it is the other disk that is foreign, and P2 stops it.
 *
 * The participant judges a Hello (`judgeHello`). `known` is its position at its last commit, as the coordinator has it:
 *
 * |    | `known` is   | the coordinator  | this disk                             | so this disk is     | verdict |
 * |----|--------------|------------------|---------------------------------------|---------------------|---------|
 * | P1 | in this log  |                  | lacks that position                   | a stale copy        | stop    |
 * | P2 | in other log | wants acceptance | has commits                           | replaced or foreign | stop    |
 * | P3 | in other log | wants acceptance | accepted that log at an older `known` | an outdated spare   | stop    |
 * | P4 |              | only asks        |                                       |                     | report  |
 * | P5 |              | wants acceptance | has accepted this incarnation         |                     | report  |
 * | P6 |              | wants acceptance | knows more than in the judged reply   |                     | report  |
 * | P7 | (otherwise)  | wants acceptance |                                       | right, or new       | accept  |
 *
 * Why this is safe. Let an incarnation X presume that T is aborted. It does so only if T was begun on its own log, by an
 * incarnation O, and if all participants have accepted X (fencing.ts). Suppose that T commits somewhere. Let n be the
 * first participant to commit it. No other participant can have told n, so an incarnation Y did, which n had accepted,
 * and whose log has the record that O wrote. (Until the handshake, a restarted coordinator speaks for O. Then Y is O.)
 * - While n has T, it remembers its latest position in that log, also if it accepts another log meanwhile. It accepts an
 *   incarnation only if that has judged all that n knows (P6), and has that position (C3). So of the incarnations of
 *   this log that n has accepted, each continues the log of the one before. O is one of them, because n voted on T.
 * - If n accepted X after Y: n has stored the position of Y with its commit. So the log of X has the record.
 * - If n accepted Y after X: the log of Y continues that of X, and O had ended in it before X began. So the log of X
 *   has all that O wrote in the log of Y, and the record too.
 * In both cases X knows of T, and presumes nothing. And a participant that has acknowledged a commit has it, or stops
 * (P1 to P3), or has a new disk, which never claims to know what the old one did.
 *
 * This needs one side to remember. If both go back to the same moment, nothing shows it. docs/WRONG-DISKS.md has the
 * result for each pair of disks, and the limits.
 */

import type { Incarnation, Lineage, LogPosition } from './lineage.ts'
import type { Hello, HelloReply } from './messages.ts'

/** What a coordinator knows when it judges the reply of one participant. */
export interface CoordinatorKnowledge {
  readonly lineage: Lineage
  /** Whether anything was ever committed with this log. */
  readonly hasCommits: boolean
  /** The participant's log position at its last commit with this log. Null: there was none. */
  readonly known: LogPosition | null
  /** The id of the participant's log, if it has ever accepted this incarnation. */
  readonly acceptedBy: Incarnation | null
}

export type CoordinatorVerdict = 'accepted' | 'supersede' | 'fenced' | 'foreign'

export function judgeReply(own: CoordinatorKnowledge, reply: HelloReply): CoordinatorVerdict {
  const { lineage, hasCommits, known, acceptedBy } = own
  const { accepted, formerly, committed } = reply
  if (accepted?.incarnation === lineage.incarnation) return 'accepted' // C1
  if (accepted === null) return 'supersede' // C2
  const latest = [accepted, formerly, committed].find((each) => each?.log === lineage.log)
  if (latest && !lineage.covers(latest)) return 'fenced' // C3
  if (accepted.log === lineage.log || committed?.log === lineage.log) return 'supersede' // C4
  if (!hasCommits) return acceptedBy === reply.log.log ? 'fenced' : 'supersede' // C5, C6
  if (committed === null) return 'supersede' // C7
  return known !== null && known.log !== reply.log.log ? 'foreign' : 'fenced' // C8, C9
}

/** What a participant remembers of a coordinator: the accepted incarnation, and the last known position in its log. */
export interface AcceptedCoordinator extends LogPosition {
  /** The coordinator's log position at the last commit of both. Null: there was none. */
  readonly committed: LogPosition | null
  /** Until their first commit: the log position of the disk that this one replaces. */
  readonly replaces?: LogPosition
  /** The last known position in each earlier log of the coordinator, as long as this disk has a transaction of it. */
  readonly formerly?: readonly LogPosition[]
}

/** What a participant knows when it judges a Hello. */
export interface ParticipantKnowledge {
  readonly lineage: Lineage
  /** Null: it has accepted no incarnation of this coordinator. */
  readonly accepted: AcceptedCoordinator | null
  /** Its own log position when `accepted` last changed. 0: that was before this incarnation. */
  readonly changedAt: number
}

export type ParticipantVerdict = 'stop' | 'report' | 'accept'

export function judgeHello(own: ParticipantKnowledge, hello: Hello): ParticipantVerdict {
  const { lineage, accepted, changedAt } = own
  const { known, supersedes, judged } = hello
  if (known?.log === lineage.log) {
    if (!lineage.covers(known)) return 'stop' // P1
  } else if (known !== null && supersedes !== null && accepted !== null) {
    const { committed, replaces } = accepted
    if (committed !== null) return 'stop' // P2
    const hasMissedNothing = replaces?.log === known.log && replaces.position >= known.position
    if (accepted.log === hello.log.log && !hasMissedNothing) return 'stop' // P3
  }
  if (supersedes === null) return 'report' // P4
  if (accepted?.incarnation === hello.log.incarnation) return 'report' // P5
  if (supersedes !== (accepted?.incarnation ?? '')) return 'report' // P6
  if (judged === undefined) return 'accept' // P7, for a coordinator that does not name the reply
  const isLatest = judged.incarnation === lineage.incarnation && judged.position >= changedAt
  return isLatest ? 'accept' : 'report' // P7, P6
}

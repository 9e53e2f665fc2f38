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
 * decisions from no other. In each table the first row that fits counts.
 *
 * The coordinator judges a reply (`judgeReply`). `supersede`: it will ask this participant to accept it.
 *
 * |    | the participant                                       | this log       | so this disk is        | verdict   |
 * |----|-------------------------------------------------------|----------------|------------------------|-----------|
 * | C1 | has accepted this incarnation                         |                | in use                 | accepted  |
 * | C2 | has accepted nobody                                   |                | the first that it sees | supersede |
 * | C3 | remembers a position in this log                      | lacks it       | a stale copy           | fenced    |
 * | C4 | has last accepted this log, or last committed with it |                | the right one          | supersede |
 * | C5 | had accepted this incarnation, and now another log    | has no commits | new, but not needed    | fenced    |
 * | C6 |                                                       | has no commits | new, after a loss      | supersede |
 * | C7 | has committed nothing on its disk                     |                | the right one          | supersede |
 * | C8 | is not on the disk that last committed with this log  |                | of another cluster     | foreign   |
 * | C9 | (otherwise) has since committed with another log      |                | replaced               | fenced    |
 *
 * The verdicts together say whether the coordinator is fenced (`isFenced`). Then it begins no transactions and asks
 * nobody to accept it, until its process ends.
 *
 * |    | among the participants           | the coordinator                                                         |
 * |----|----------------------------------|-------------------------------------------------------------------------|
 * | F1 | one has the verdict `fenced`     | is fenced                                                               |
 * | F2 | one has not replied              | waits                                                                   |
 * | F3 | one has last accepted this log   | goes on. P2 stops each `foreign` one, even if its disk is the right one |
 * | F4 | one has the verdict `foreign`    | is fenced                                                               |
 * | F5 | (otherwise)                      | goes on                                                                 |
 *
 * The participant judges a Hello (`judgeHello`). `known` is its position at its last commit, as the coordinator has it.
 * The table calls `known` "elsewhere" if it is a position in the log of another disk. There is one exception: a disk that
 * took over from that other disk, at that position or a later one, has all its commits.
 * `report`: it replies, and changes nothing. `stop`: its process ends.
 *
 * |    | `known` is  | the coordinator  | the participant                               | so its disk is      | verdict |
 * |----|-------------|------------------|-----------------------------------------------|---------------------|---------|
 * | P1 | in its log  |                  | lacks that position                           | a stale copy        | stop    |
 * | P2 | elsewhere   | wants acceptance | has committed on this disk                    | replaced or foreign | stop    |
 * | P3 | elsewhere   | wants acceptance | has last accepted this coordinator's log      | an outdated spare   | stop    |
 * | P4 |             | only asks        |                                               |                     | report  |
 * | P5 |             | wants acceptance | has accepted this incarnation                 |                     | report  |
 * | P6 |             | wants acceptance | accepted, committed or restarted since it was |                     | report  |
 * |    |             |                  | judged, so it must be judged again            |                     |         |
 * | P7 | (otherwise) | wants acceptance |                                               | right, or new       | accept  |
 *
 * An empty disk that accepts the coordinator of a cluster that is not new is marked as lacking pictures.
 *
 * Why this is safe. A participant remembers its latest position in each log that it has accepted. It accepts an
 * incarnation only if that has judged all that it knows (P6), and has that position (C3). So of the incarnations of one
 * log that a participant accepts, each continues the log of the one before.
 *
 * Let O begin T. Another incarnation X presumes that T is aborted only if it has the same log id, and if each
 * participant has accepted it at some time (fencing.ts). A participant that takes this answer has voted under O and
 * accepted X afterwards, so O precedes X in the log of X. Suppose that T also commits, and that n is the first
 * participant to commit it. No other participant can have told n. So an incarnation Y did, which n had accepted, and
 * whose log has the commit record that O wrote. (Until its handshake, a restarted coordinator speaks for O. Then Y is O.)
 * - If n accepted X after Y: n has stored the position of Y with its commit. So the log of X has the record.
 * - If n accepted Y after X: the log of Y continues that of X, in which O had ended. So the log of X has all that O
 *   wrote in the log of Y, and the record too.
 * X forgets the record only when all have acknowledged T, and then nobody is in doubt. So nobody aborts T. And a
 * participant whose yes has decided a commit still has that vote, or stops (P1 to P3), or has a new disk, which never
 * claims to know what the old one did. If `known` grows while a Hello is in flight, the coordinator sends another one.
 *
 * A Hello in a recording may not say which reply was judged. Then P6 sees only a newer acceptance.
 *
 * The argument assumes that n keeps its disk: n is the witness whose acceptance vouches for the log of X. If n is the only
 * one that has committed T, and comes back on an empty or stale disk while X runs on a copy without T, then X is accepted
 * by all, and T is aborted although its client may have been told of the commit. No rule can avoid that and still
 * presume abort after the loss of one disk. For every disk that is left is the same as if O had crashed before deciding,
 * and n had then lost its disk: there the abort is right, and nothing else could end the doubt.
 *
 * docs/WRONG-DISKS.md has the result for each pair of disks, and the limits. picture-2pc/test/explorer checks that there
 * are no others, in every interleaving within its bounds.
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
  const remembered = accepted.log === lineage.log ? [accepted] : [formerly, committed]
  if (remembered.some((at) => at?.log === lineage.log && !lineage.covers(at))) return 'fenced' // C3
  if (accepted.log === lineage.log || committed?.log === lineage.log) return 'supersede' // C4
  if (!hasCommits) return acceptedBy === reply.log.log ? 'fenced' : 'supersede' // C5, C6
  if (committed === null) return 'supersede' // C7
  return known !== null && known.log !== reply.log.log ? 'foreign' : 'fenced' // C8, C9
}

/** The coordinator's view of a participant that has replied. */
export interface Judged {
  readonly verdict: CoordinatorVerdict
  readonly hasAcceptedThisLog: boolean
}

/** Null stands for a participant that has not replied. */
export function isFenced(participants: readonly (Judged | null)[]): boolean {
  if (participants.some((each) => each?.verdict === 'fenced')) return true // F1
  if (participants.some((each) => each === null || each.hasAcceptedThisLog)) return false // F2, F3
  return participants.some((each) => each?.verdict === 'foreign') // F4, F5
}

/** What a participant remembers of a coordinator: the accepted incarnation, and the last known position in its log. */
export interface AcceptedCoordinator extends LogPosition {
  /** The coordinator's log position at the last commit of both. Null: there was none. */
  readonly committed: LogPosition | null
  /** The log position of the disk from which this one took over. */
  readonly replaces?: LogPosition
  /** The last known position in each earlier log of the coordinator. */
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
    const isElsewhere = replaces?.log !== known.log || replaces.position < known.position
    if (isElsewhere && committed !== null) return 'stop' // P2
    if (isElsewhere && accepted.log === hello.log.log) return 'stop' // P3
  }
  if (supersedes === null) return 'report' // P4
  if (accepted?.incarnation === hello.log.incarnation) return 'report' // P5
  if (supersedes !== (accepted?.incarnation ?? '')) return 'report' // P6
  if (judged === undefined) return 'accept' // P7, for a recorded Hello that does not name the reply
  const isLatest = judged.incarnation === lineage.incarnation && judged.position >= changedAt
  return isLatest ? 'accept' : 'report' // P7, P6
}

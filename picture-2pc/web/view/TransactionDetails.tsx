import { durationText, preciseClockText } from '../../../common/web/model/time-format.ts'
import { Dialog } from '../../../common/web/view/Dialog.tsx'
import { Badge, Notice, UserText } from '../../../common/web/view/parts.tsx'
import { reasonWords } from '../../shell/reason-words.ts'
import { connection, heard, participantNames } from '../cluster.ts'
import { sceneOf } from '../model/scene.ts'
import { sentenceOf } from '../model/sentence.ts'
import {
  inDoubt,
  outcome,
  type ParticipantProgress,
  phaseOf,
  type Transaction,
} from '../model/transaction.ts'
import { lineOf, voteWords } from '../model/words.ts'
import { SignIcon } from './glyphs.tsx'
import { Swimlane } from './Swimlane.tsx'
import { operationOf, PHASES, voteSign } from './transaction-words.ts'

interface DetailsProps {
  readonly transaction: Transaction
  onClose(): void
}

/** Everything that is known about one transaction. New events appear while the dialog is open. */
export function TransactionDetails({ transaction, onClose }: DetailsProps) {
  const { board } = heard.value
  const lanes = [transaction.coordinator || board.source, ...participantNames()]
  const { word, tone, icon } = PHASES[phaseOf(transaction)]
  return (
    <Dialog
      title={`Transaction ${transaction.transactionId}`}
      wide
      testId="details"
      onClose={onClose}
    >
      <div class="details-head">
        <Badge tone={tone} icon={icon}>
          {word}
        </Badge>
        <span>{operationOf(transaction).word} of</span>
        <UserText text={transaction.filename} />
        <span class="sentence">{sentenceOf(transaction, connection.value.kind === 'live')}</span>
      </div>
      <Swimlane
        transaction={transaction}
        nodes={lanes}
        large
        below="Point at anything to read what it means, or use the arrow keys."
      />
      <GapWarning transaction={transaction} />
      <ParticipantTable transaction={transaction} nodes={participantNames()} />
      <Lines transaction={transaction} />
    </Dialog>
  )
}

/** What the viewer must know about missing events. */
function GapWarning({ transaction }: { readonly transaction: Transaction }) {
  return (
    <>
      {transaction.gaps > 0 && (
        <Notice tone="warn">
          Some events are missing. The hatched parts of the lanes show where.
        </Notice>
      )}
      {transaction.leftOut > 0 && (
        <Notice tone="off">{transaction.leftOut} moments in the middle are left out.</Notice>
      )}
    </>
  )
}

interface ParticipantTableProps {
  readonly transaction: Transaction
  readonly nodes: readonly string[]
}

function ParticipantTable({ transaction, nodes }: ParticipantTableProps) {
  const known = outcome(transaction)
  return (
    <div class="table-scroll">
      <table class="table">
        <thead>
          <tr>
            <th scope="col">Participant</th>
            <th scope="col">Vote</th>
            <th scope="col">Locked for</th>
            <th scope="col">Knows the decision</th>
            <th scope="col">Acknowledged</th>
          </tr>
        </thead>
        <tbody>
          {nodes.map((node) => (
            <ParticipantRow
              key={node}
              node={node}
              part={transaction.parts.get(node)}
              decided={known?.decision ?? null}
            />
          ))}
        </tbody>
      </table>
    </div>
  )
}

interface ParticipantRowProps {
  readonly node: string
  readonly part: ParticipantProgress | undefined
  readonly decided: string | null
}

function ParticipantRow({ node, part, decided }: ParticipantRowProps) {
  const sign = voteSign(part)
  const why = part === undefined || part.reason === '' ? '' : `: ${reasonWords(part.reason)}`
  return (
    <tr data-testid="part" data-node={node} data-vote={part?.vote ?? undefined}>
      <th scope="row">{node}</th>
      <td>
        <span class="vote">
          {sign !== null && <SignIcon sign={sign} />}
          {voteWords(part?.vote ?? null)}
          {why}
          {part !== undefined && /^[A-Z_]+$/.test(part.reason) && <code>{part.reason}</code>}
        </span>
      </td>
      <td>{lockedFor(part)}</td>
      <td>{decisionOf(part)}</td>
      <td>{acknowledgement(part, decided)}</td>
    </tr>
  )
}

function lockedFor(part: ParticipantProgress | undefined): string {
  if (part === undefined) return 'not heard'
  if (part.preparedAt === null) return part.vote === 'abort' ? 'never locked' : 'not heard'
  if (part.decidedAt !== null) return durationText(part.decidedAt - part.preparedAt)
  if (part.freeAt !== null || part.acknowledged) return 'its end was not heard'
  return `in doubt from ${preciseClockText(part.preparedAt)}, no end heard`
}

function decisionOf(part: ParticipantProgress | undefined): string {
  if (part === undefined || part.decision === null) {
    return part?.vote === 'abort' ? 'voted no, so it knows' : 'not heard'
  }
  const asked = part.asked ? ', it asked' : ''
  return `${part.decision}, told by ${part.decidedBy}${asked}`
}

function acknowledgement(part: ParticipantProgress | undefined, decided: string | null): string {
  if (part?.acknowledged === true) return 'yes'
  if (part !== undefined && part.lastFailure !== '') {
    return `not yet: ${reasonWords(part.lastFailure)} (sent ${part.failures + 1}×)`
  }
  return decided === null ? 'nothing to acknowledge yet' : 'not heard'
}

function Lines({ transaction }: { readonly transaction: Transaction }) {
  const { marks } = sceneOf(transaction, { everything: true })
  const moments = marks.toSorted((a, b) => a.x - b.x).map(({ moment }) => moment)
  const doubting = inDoubt(transaction)
  return (
    <>
      <h3>What was said and done</h3>
      <ol class="log-lines" aria-label="What was said and done">
        {moments.map((moment) => {
          const { node, start, sequence, time, what } = moment
          return (
            <li key={`${node}-${start}-${sequence}-${time}-${what.kind}`} data-testid="log-line">
              <time>{preciseClockText(time)}</time>
              <bdi>{lineOf(moment, transaction)}</bdi>
            </li>
          )
        })}
      </ol>
      {doubting.length > 0 && (
        <Notice tone="warn">
          {doubting.map(({ node }) => node).join(', ')} voted yes, and had not learnt the decision
          when last heard. Until a node does, the picture is locked there.
        </Notice>
      )}
    </>
  )
}

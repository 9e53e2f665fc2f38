import { useSignal } from '@preact/signals'
import type { VNode } from 'preact'
import { useLayoutEffect, useRef } from 'preact/hooks'
import { clockText } from '../../../common/web/model/time-format.ts'
import { counted } from '../../../common/web/model/wording.ts'
import { Button, Card } from '../../../common/web/view/parts.tsx'
import { Scroll } from '../../../common/web/view/Scroll.tsx'
import { useKeptFocus } from '../../../common/web/view/use-kept-focus.ts'
import { connection, facts, heard, participantNames } from '../cluster.ts'
import type { Transaction } from '../model/transaction.ts'
import { Legend } from './Legend.tsx'
import { heightOf } from './Swimlane.tsx'
import { TransactionCard } from './TransactionCard.tsx'
import { TransactionDetails } from './TransactionDetails.tsx'

/** The height of a card without its drawing, with the space between cards. In rem. */
const AROUND_REM = 4

/** The list of transactions, newest first. New ones appear as they happen. */
export function Transactions() {
  const { board } = heard.value
  const { startedAt } = facts.value
  const shown = useSignal<Transaction | null>(null)
  const legend = useSignal(false)
  const hold = useHold(() => board.latest())
  const latest = board.latest()
  const newer = hold.frozen === null ? 0 : countNewer(latest, hold.frozen[0])
  const close = () => {
    shown.value = null
    // First the focus must return to the list, where it also holds the list. Otherwise the list would move in between.
    setTimeout(() => hold.set('details', false))
  }
  const buttons = useRef<HTMLDivElement>(null)
  useKeptFocus(buttons, '[aria-pressed]')
  const tools = (
    <div ref={buttons} class="ungrouped">
      {newer > 0 && (
        <Button icon="up" onClick={hold.release}>
          {counted(newer, 'newer transaction')}
        </Button>
      )}
      <Button
        icon={hold.frozen === null ? 'pause' : 'play'}
        pressed={hold.frozen !== null}
        // The focus may hold the list, so it moves only after the click. Otherwise the press would turn Go on into Pause.
        onMouseDown={(event) => event.preventDefault()}
        onClick={({ currentTarget }) => {
          if (hold.frozen === null) hold.set('button', true)
          else hold.release()
          if (currentTarget instanceof HTMLElement) currentTarget.focus()
        }}
      >
        {hold.frozen === null ? 'Pause' : 'Go on'}
      </Button>
      <Button
        pressed={legend.value}
        onClick={() => {
          legend.value = !legend.value
        }}
      >
        Legend
      </Button>
    </div>
  )
  return (
    <Card title="Transactions" note="newest first" tools={tools} testId="transactions">
      {legend.value && <Legend />}
      {latest.length === 0 ? (
        <p class="empty">
          None{' '}
          {startedAt === null ? 'yet' : `since the coordinator started at ${clockText(startedAt)}`}.
          Upload a picture, like one or delete one, and see two-phase commit happen here.
        </p>
      ) : (
        <TransactionList
          list={hold.frozen ?? latest}
          held={hold.frozen !== null}
          hold={hold.set}
          show={(transaction) => {
            hold.set('details', true)
            shown.value = transaction
          }}
        />
      )}
      {shown.value !== null && <TransactionDetails transaction={shown.value} onClose={close} />}
    </Card>
  )
}

/** Why the list does not show newer transactions for the moment. */
type Reason = 'button' | 'scroll' | 'focus' | 'details'

/** A list that does not change as long as there is a reason for it. */
function useHold(latest: () => readonly Transaction[]) {
  const state = useSignal<{
    readonly reasons: ReadonlySet<Reason>
    readonly frozen: readonly Transaction[] | null
  }>({ reasons: new Set(), frozen: null })
  const set = (reason: Reason, on: boolean) => {
    const { reasons, frozen } = state.value
    if (reasons.has(reason) === on) return
    const next = new Set(reasons)
    if (on) next.add(reason)
    else next.delete(reason)
    state.value = { reasons: next, frozen: next.size === 0 ? null : (frozen ?? latest()) }
  }
  const release = () => {
    state.value = { reasons: new Set(), frozen: null }
  }
  return { frozen: state.value.frozen, set, release }
}

function countNewer(latest: readonly Transaction[], newest: Transaction | undefined): number {
  const place = newest === undefined ? latest.length : latest.indexOf(newest)
  return place < 0 ? latest.length : place
}

interface ListProps {
  readonly list: readonly Transaction[]
  readonly held: boolean
  hold(reason: Reason, on: boolean): void
  show(transaction: Transaction): void
}

/** The list does not change while it is scrolled or has the focus. */
function TransactionList({ list, held, hold, show }: ListProps) {
  const box = useRef<HTMLDivElement>(null)
  const lanes = [heard.value.board.source || 'http-node1', ...participantNames()]
  useLayoutEffect(() => {
    if (!held) box.current?.firstElementChild?.scrollTo({ top: 0 })
  }, [held])
  const focus = {
    // The row that has the keyboard focus must not move away.
    onFocusIn: ({ target }: FocusEvent) => {
      if (target instanceof Element && target.matches(':focus-visible')) hold('focus', true)
    },
    onFocusOut: ({ relatedTarget }: FocusEvent) => {
      const inside = relatedTarget instanceof Node && box.current?.contains(relatedTarget)
      if (inside !== true) hold('focus', false)
    },
  }
  return (
    <div ref={box} class="transactions" {...focus}>
      <Scroll
        class="long-list"
        label="Newest first"
        onScroll={(top) => {
          if (top > MOVED_PX) hold('scroll', true)
          if (top === 0) hold('scroll', false)
        }}
      >
        <ol>{list.map((transaction) => cardOf(transaction, lanes, show))}</ol>
      </Scroll>
    </div>
  )
}

/** A viewer who has scrolled this far, in pixels, is not looking at the newest transaction. */
const MOVED_PX = 60

interface MadeCard {
  readonly version: number
  readonly lanes: string
  readonly node: VNode
}

const cards = new WeakMap<Transaction, MadeCard>()

/** A card is made again only when its transaction has changed. */
function cardOf(
  transaction: Transaction,
  lanes: readonly string[],
  show: (transaction: Transaction) => void,
): VNode {
  const { version } = transaction
  const known = cards.get(transaction)
  const isConnected = connection.value.kind === 'live'
  const names = `${lanes.join(' ')} ${isConnected}`
  if (known?.version === version && known.lanes === names) return known.node
  const node = (
    <li
      key={transaction.transactionId}
      class="transaction-place"
      style={{ height: `${heightOf(lanes.length) + AROUND_REM}rem` }}
    >
      <TransactionCard {...{ transaction, lanes, isConnected, show }} />
    </li>
  )
  cards.set(transaction, { version, lanes: names, node })
  return node
}

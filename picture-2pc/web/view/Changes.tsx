import { clockText, countText } from '../../../common/web/model/time-format.ts'
import { server } from '../../../common/web/server.ts'
import { Dialog } from '../../../common/web/view/Dialog.tsx'
import { Icon, type IconName } from '../../../common/web/view/Icon.tsx'
import { Button, UserText } from '../../../common/web/view/parts.tsx'
import { isSettled, type RequestState, wouldReplace } from '../model/answers.ts'
import { hasFailed, isUnknown, mayAskAgain, mayTryAgain, outcomeText } from '../model/outcome.ts'
import {
  askAgain,
  cancelWaiting,
  forgetSettled,
  type PictureRequest,
  requests,
  settledLast,
  uploadsDone,
} from '../requests.ts'
import { showsAllChanges, toExplain } from './dialogs.ts'

/** The latest change of this page in one line, and the progress of many uploads. Requests up to `after` are left out. */
export function Changes({ after = 0 }: { readonly after?: number }) {
  const all = requests.value.filter(({ id }) => id > after)
  const settled = all.find(({ id }) => id === settledLast.value?.id)
  const uploads = all.filter(({ kind, state }) => kind === 'upload' && !isSettled(state))
  const isBatch = uploads.length > 0 && uploads.length + uploadsDone.value > 1
  const inFlight = all.find(
    ({ kind, state }) => !isSettled(state) && !(isBatch && kind === 'upload'),
  )
  const held = uploads.find(({ state }) => state.kind === 'held')
  const latest = inFlight ?? held ?? settled ?? all.at(-1)
  const trouble = troubleText(all)
  return (
    <>
      {latest !== undefined && (
        <section class="changes" aria-label="Your changes">
          {isBatch && <Batch pending={uploads} />}
          <div class="changes-line">
            <RequestRow request={latest} />
            {all.length > 1 && (
              <Button
                kind={trouble === '' ? 'quiet' : 'danger'}
                onClick={() => {
                  showsAllChanges.value = true
                }}
              >
                {trouble || `All ${countText(all.length)}`}
              </Button>
            )}
            {held !== undefined && !isBatch && <Button onClick={cancelWaiting}>Cancel</Button>}
            {isSettled(latest.state) && !isBatch && (
              <Button
                kind="quiet"
                icon="cross"
                label="Clear your changes"
                onClick={forgetSettled}
              />
            )}
          </div>
        </section>
      )}
      {/* Screen readers read out the results, but not the progress of an upload. */}
      <p class="visually-hidden" role="status">
        {settled !== undefined && isSettled(settled.state) && (
          <>
            {ACTS[settled.kind]} <bdi>{settled.filename}</bdi>:{' '}
            {outcomeText(settled.state, settled.nodes === null)}
          </>
        )}
      </p>
    </>
  )
}

/** Counts the requests that have not succeeded. Empty if there are none. */
function troubleText(all: readonly PictureRequest[]): string {
  const failed = all.filter(({ state }) => hasFailed(state)).length
  const unknown = all.filter(({ state }) => isUnknown(state)).length
  const said = []
  if (failed > 0) said.push(`${countText(failed)} of ${countText(all.length)} failed`)
  if (unknown > 0) said.push(`${countText(unknown)} not known`)
  return said.join(', ')
}

function Batch({ pending }: { readonly pending: readonly PictureRequest[] }) {
  const done = uploadsDone.value
  const total = done + pending.length
  const sent = pending.reduce((sum, { state }) => sum + sentFraction(state), done)
  const isHeld = pending.some(({ state }) => state.kind === 'held')
  return (
    <div class="batch" data-testid="batch">
      <span>
        {isHeld ? 'Waiting at' : 'Uploading'} {countText(done + 1)} of {countText(total)}
      </span>
      <progress max={total} value={sent} aria-label="All uploads" />
      <Button kind="quiet" disabled={pending.length < 2 && !isHeld} onClick={cancelWaiting}>
        Cancel the rest
      </Button>
    </div>
  )
}

function sentFraction(state: RequestState): number {
  if (state.kind === 'sending') return state.sent / Math.max(1, state.total)
  return state.kind === 'waiting' ? 1 : 0
}

/** At most this many requests are listed. */
const MAX_LISTED = 200

/** The changes that this page has asked for: failed ones first, and those that wait last. */
export function AllChanges() {
  const rank = ({ state }: PictureRequest) =>
    hasFailed(state) || isUnknown(state) ? 0 : state.kind === 'queued' ? 2 : 1
  const all = requests.value.toSorted((one, other) => rank(one) - rank(other))
  const retries = all.filter(({ state }) => mayTryAgain(state))
  const foot = retries.length > 1 && (
    <Button
      onClick={() => {
        for (const { id } of retries) askAgain(id)
      }}
    >
      {`Try ${countText(retries.length)} again`}
    </Button>
  )
  const close = () => {
    showsAllChanges.value = false
  }
  return (
    <Dialog title="All your changes" wide foot={foot} onClose={close}>
      <ol class="request-list">
        {all.slice(0, MAX_LISTED).map((request) => (
          <li key={request.id}>
            <RequestRow request={request} />
          </li>
        ))}
      </ol>
      {all.length > MAX_LISTED && (
        <p class="hint">And {countText(all.length - MAX_LISTED)} more.</p>
      )}
    </Dialog>
  )
}

const ACTS: Readonly<Record<PictureRequest['kind'], string>> = {
  upload: 'Upload',
  like: 'Like',
  delete: 'Delete',
  remove: 'Delete',
}

const ICONS: Readonly<Record<RequestState['kind'], IconName>> = {
  queued: 'clock',
  sending: 'up',
  waiting: 'clock',
  held: 'clock',
  committed: 'check',
  aborted: 'cross',
  done: 'check',
  present: 'check',
  refused: 'cross',
  unknown: 'question',
}

function RequestRow({ request }: { readonly request: PictureRequest }) {
  const { id, kind, filename, nodes, state, endedAt } = request
  const outcome = outcomeText(state, nodes === null)
  const attempt = state.kind === 'held' ? state.last : state
  return (
    <div
      class={`request ${state.kind}`}
      data-testid="request"
      data-state={state.kind}
      data-kind={kind}
    >
      <Icon name={ICONS[state.kind]} />
      <div class="request-text">
        <p class="request-what">
          {ACTS[kind]} <UserText text={filename} oneLine />
          {isSettled(state) && <time>{clockText(endedAt)}</time>}
        </p>
        {'transactionId' in attempt ? (
          <button
            type="button"
            class="request-outcome"
            title="Show its swimlane"
            aria-haspopup="dialog"
            onClick={() => {
              toExplain.value = attempt.transactionId
            }}
          >
            {outcome}
          </button>
        ) : (
          <p class="request-outcome">{outcome}</p>
        )}
        {state.kind === 'sending' && (
          <progress max={state.total} value={state.sent} aria-label={`Sending ${filename}`} />
        )}
        {mayAskAgain(state) && <Button onClick={() => askAgain(id)}>Ask again</Button>}
        {mayTryAgain(state) && <Button onClick={() => askAgain(id)}>Try again</Button>}
        {(wouldReplace(state) || state.kind === 'present') && !server.value.isGuest && (
          <Button onClick={() => askAgain(id, true)}>
            {state.kind === 'present' ? 'Store it again' : 'Replace it, reset likes'}
          </Button>
        )}
      </div>
    </div>
  )
}

import { useSignal } from '@preact/signals'
import { type Room, server } from '../server.ts'
import { Dialog } from './Dialog.tsx'
import { Notice } from './parts.tsx'

interface IntroProps {
  /** What the page is, and what to try. */
  readonly sentence: string
  /** The name of the page of the other half. */
  readonly other: string
}

/** The first line of a page. At the supervisor's address it also leads to the other half, and invites the room. */
export function Intro({ sentence, other }: IntroProps) {
  const { otherPage, room } = server.value
  return (
    <aside class="intro" aria-label="About this page" data-testid="intro">
      <p>{sentence}</p>
      {otherPage !== '' && (
        <a class="button" href={otherPage}>
          {other}
        </a>
      )}
      {room !== null && <Invitation {...room} />}
    </aside>
  )
}

/** A click makes the code large enough for a projector. */
function Invitation({ address, code, warning }: Room) {
  const isLarge = useSignal(false)
  const enlarge = (yes: boolean) => () => {
    isLarge.value = yes
  }
  const notice = warning !== '' && (
    <div class="room-warning" role="alert">
      <Notice tone="warn">{warning}</Notice>
    </div>
  )
  return (
    <>
      {notice}
      <button type="button" class="invitation" title="Enlarge the code" onClick={enlarge(true)}>
        <span>
          Guests join at <b>{address}</b>
        </span>
        <img src={code} alt="Its QR code" />
      </button>
      {isLarge.value && (
        <Dialog title={`Join at ${address}`} onClose={enlarge(false)}>
          {notice}
          <img class="large-code" src={code} alt={`The QR code of ${address}`} />
        </Dialog>
      )}
    </>
  )
}

import { useState } from 'preact/hooks'
import type { BrokenPromise } from '../../run/breaks.ts'
import type { InvariantLamp } from '../../run/course.ts'

interface LampsProps {
  readonly lamps: readonly InvariantLamp[]
  /** The invariant violations up to the moment that is shown. */
  readonly broken: readonly BrokenPromise[]
}

/** A lamp for each invariant of the protocol. It turns red when a checker finds a violation. */
export function Lamps({ lamps, broken }: LampsProps) {
  const [open, setOpen] = useState<InvariantLamp | null>(null)
  const violationOf = ({ id }: InvariantLamp) => broken.find(({ invariant }) => invariant === id)
  return (
    <>
      <ul class="lamps" aria-label="Promises">
        {lamps.map((lamp) => (
          <li key={lamp.id}>
            <button
              type="button"
              class={violationOf(lamp) ? 'lamp out' : 'lamp'}
              aria-expanded={lamp === open}
              data-testid={`lamp-${lamp.id}`}
              onClick={() => setOpen(lamp === open ? null : lamp)}
            >
              <i class="bulb" aria-hidden="true" />
              {lamp.title}
              <span class="visually-hidden">{violationOf(lamp) ? ': broken' : ': holds'}</span>
            </button>
          </li>
        ))}
      </ul>
      {open !== null && (
        <p class="lamp-more" role="status">
          {open.means} <span class="because">{violationOf(open)?.why}</span>
        </p>
      )}
    </>
  )
}

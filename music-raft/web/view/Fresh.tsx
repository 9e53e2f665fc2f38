import { ageText } from '../../../common/web/model/time-format.ts'
import { Badge } from '../../../common/web/view/parts.tsx'
import { now } from '../../../common/web/view/use-now.ts'
import type { Freshness } from '../lists.ts'
import { view } from '../store.ts'

/** Says how current the shown data is. */
export function Fresh({ freshness }: { readonly freshness: Freshness }) {
  const shown = aged(freshness, now.value)
  return (
    <span class="fresh" data-testid="freshness" data-kind={shown.kind}>
      {badgeOf(shown, now.value)}
    </span>
  )
}

/** Confirmed data stays current as long as a leader is heard, and the page reads it again soon after each change. */
function aged(freshness: Freshness, at: number): Freshness | Aged {
  if (freshness.kind !== 'confirmed') return freshness
  const since =
    view.value.leadership.kind === 'leader' ? (freshness.behindSince ?? at) : freshness.at
  return at - since < OLD_MS ? freshness : { kind: 'aged', at: freshness.at }
}

interface Aged {
  readonly kind: 'aged'
  readonly at: number
}

const OLD_MS = 2500

function badgeOf(freshness: Freshness | Aged, at: number) {
  switch (freshness.kind) {
    case 'asking':
      return (
        <Badge tone="off" icon="clock">
          Asking…
        </Badge>
      )
    case 'confirmed':
      return (
        <Badge tone="good" icon="check" title="A linearizable read: the leader confirmed it">
          Confirmed by the leader
        </Badge>
      )
    case 'aged':
      return (
        <Badge tone="warn" icon="clock" title="It may have changed since">
          Confirmed {ageText(at - freshness.at)} ago
        </Badge>
      )
    case 'unconfirmed':
      return (
        <Badge
          tone="warn"
          icon="question"
          title="From one node: no leader has confirmed this, so it may be old"
        >
          Not confirmed
        </Badge>
      )
    default:
      // "less than 1 s" would need a second line on a phone, and so move the list.
      return (
        <Badge tone="bad" icon="cross">
          {freshness.before === null
            ? 'Not known yet'
            : `Last known ${ageText(Math.max(1000, at - freshness.before))} ago`}
        </Badge>
      )
  }
}

import { ageText } from '../../../common/web/model/time-format.ts'
import { Badge } from '../../../common/web/view/parts.tsx'
import { now } from '../../../common/web/view/use-now.ts'
import type { Freshness } from '../lists.ts'
import { view } from '../store.ts'

/** Says how current the shown data is. */
export function Fresh({ freshness }: { readonly freshness: Freshness }) {
  return (
    <span class="fresh" data-testid="freshness" data-kind={freshness.kind}>
      {badgeOf(aged(freshness, now.value), now.value)}
    </span>
  )
}

/**
 * While there is a leader, the page reads the data again after each change. Without a leader, confirmed data gets
 * stale.
 */
function aged(freshness: Freshness, at: number): Freshness | Aged {
  if (freshness.kind !== 'confirmed' || view.value.leadership.kind === 'leader') return freshness
  return at - freshness.at < OLD_MS ? freshness : { kind: 'aged', at: freshness.at }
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
        <Badge tone="warn" icon="clock" title="No leader is heard now, so it may be old">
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
      return (
        <Badge tone="bad" icon="cross">
          {freshness.before === null
            ? 'Not known yet'
            : `Last known ${ageText(at - freshness.before)} ago`}
        </Badge>
      )
  }
}

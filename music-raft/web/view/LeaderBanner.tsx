import { nodeListText } from '../../../common/list-text.ts'
import { ageText, clockText, countText } from '../../../common/web/model/time-format.ts'
import { Icon, type IconName } from '../../../common/web/view/Icon.tsx'
import { now } from '../../../common/web/view/use-now.ts'
import { noMajority } from '../majority.ts'
import type { ClusterView, Leadership } from '../model/node-views.ts'
import { model, view } from '../store.ts'

/** Shows who leads, in which term and since when, and whether the cluster can work. */
export function LeaderBanner() {
  const cluster = view.value
  const { leadership } = cluster
  const [icon, title, detail] = saying(leadership, now.value)
  return (
    <section
      class={`banner ${leadership.kind}`}
      aria-label="Leader"
      data-testid="leader"
      data-kind={leadership.kind}
      data-leader={leadership.kind === 'none' ? '' : (leadership.id ?? '')}
    >
      <div class="banner-lead">
        <Icon name={icon} />
        <div>
          <h2 aria-live="polite">{title}</h2>
          <p class="banner-detail" data-testid="banner-detail">
            {noMajority.value || detail}
          </p>
        </div>
      </div>
      {leadership.kind !== 'unknown' && <Stats cluster={cluster} />}
    </section>
  )
}

function Stats({ cluster }: { readonly cluster: ClusterView }) {
  const there = model.offset.toThere(now.value)
  const commits = model.rates.recent('committed', there)
  const messages = model.rates.recent('messages', there)
  return (
    <dl class="stats">
      <Voters cluster={cluster} />
      <Stat name="Committed up to" value={countOrNone(cluster.commitIndex)} />
      <Stat name="Commits a second" value={rateText(cluster.live ? commits : null)} />
      <Stat name="Messages a second" value={rateText(cluster.live ? messages : null)} />
      <Stat name="This page asks" value={model.asked === null ? '–' : `Node ${model.asked}`} />
    </dl>
  )
}

function saying(leadership: Leadership, at: number): [IconName, string, string] {
  switch (leadership.kind) {
    case 'leader': {
      const { id, term, since } = leadership
      const detail = `Term ${term}, for ${ageText(at - since)}, since ${clockText(since)}`
      return ['star', `Node ${id} leads`, detail]
    }
    case 'unheard': {
      const { id, term, by } = leadership
      const whom =
        by.length === 1 ? `node ${by[0]} follows` : `nodes ${nodeListText(by.map(String))} follow`
      const detail = `Term ${term}. This page does not hear node ${id}, but ${whom} it`
      return ['question', `Node ${id} may lead`, detail]
    }
    case 'none': {
      const { term, since } = leadership
      return ['triangle', 'No leader', `Term ${term}, for ${ageText(at - since)}`]
    }
    default: {
      const { id, term } = leadership
      const before = model.heardAt === 0 ? null : model.heardAt
      if (before === null || model.asked === null) {
        return ['clock', 'Nothing is heard yet', 'Asking for the events of the nodes']
      }
      const led =
        id === null ? '' : ` The last leader that was heard is node ${id}, in term ${term}.`
      const detail = `The last news came ${ageText(at - before)} ago.${led}`
      return ['clock', 'No node is heard', detail]
    }
  }
}

function Voters({ cluster }: { readonly cluster: ClusterView }) {
  const { votersHeard, voters, leadership } = cluster
  const enough = votersHeard > voters / 2
  return (
    <div class="stat" data-testid="voters">
      <dt>{leadership.kind === 'leader' ? 'Voters heard' : 'Voters connected'}</dt>
      <dd class={enough ? '' : 'bad-text'}>
        {votersHeard} of {voters}
        {!enough && voters > 0 && <Icon name="warning" />}
      </dd>
    </div>
  )
}

function Stat({ name, value }: { readonly name: string; readonly value: string }) {
  return (
    <div class="stat">
      <dt>{name}</dt>
      <dd>{value}</dd>
    </div>
  )
}

function countOrNone(value: number | null): string {
  return value === null ? '–' : countText(value)
}

function rateText(rate: number | null): string {
  if (rate === null) return '–'
  return rate > 0 && rate < 10 ? rate.toFixed(1) : countText(rate)
}

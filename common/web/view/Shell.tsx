import type { ComponentChildren, ComponentProps } from 'preact'
import { IDLE_TIMEOUT_MS } from '../event-source.ts'
import type { Connection } from '../model/connection.ts'
import { ageText } from '../model/time-format.ts'
import { nextTheme, theme } from '../theme.ts'
import { Icon, type IconName } from './Icon.tsx'
import { Intro } from './Intro.tsx'
import { LaneShapes } from './Lanes.tsx'
import { Badge, Button } from './parts.tsx'
import { Recording } from './Recording.tsx'
import { Toasts } from './Toasts.tsx'

interface ShellProps {
  readonly title: string
  readonly icon: IconName
  readonly tabs?: ComponentChildren
  readonly intro: ComponentProps<typeof Intro>
  readonly connection: Connection
  /** In a word or two: that the cluster takes no changes, although events come. Otherwise ''. */
  readonly trouble: string
  /** Whether the nodes record what happens. */
  readonly records: boolean
  /** A time of this page's clock. Ages are calculated from it. */
  readonly now: number
  readonly children: ComponentChildren
}

/** The frame of a page: its name, tabs, connection and theme. */
export function Shell(props: ShellProps) {
  const { title, icon, tabs, intro, connection, trouble, records, now, children } = props
  return (
    <div class="shell">
      {/* biome-ignore lint/a11y/useValidAnchor: it leads to a part of the page */}
      <a class="skip-link" href="#main" onClick={skip}>
        Skip to the content
      </a>
      <header class="top">
        <div class="top-inner">
          <div class="brand">
            <Icon name={icon} />
            <h1>{title}</h1>
          </div>
          {tabs}
          {records && <Recording />}
          <div class="top-end">
            <a
              class="lab-link"
              href="./lab"
              title="Break a simulated cluster, and see how the protocol works"
            >
              The lab
            </a>
            <ConnectionBadge connection={connection} trouble={trouble} now={now} />
            <ThemeButton />
          </div>
        </div>
      </header>
      <Intro {...intro} />
      <main class="shell-main" id="main" tabIndex={-1}>
        {children}
      </main>
      <Toasts />
      <LaneShapes />
    </div>
  )
}

/** The address names the view, so the link must not change it. */
function skip(event: Event): void {
  event.preventDefault()
  document.getElementById('main')?.focus()
}

type ConnectionBadgeProps = Pick<ShellProps, 'connection' | 'trouble' | 'now'>

/** Says whether events come, and if not, since when and why. Screen readers do not read out the growing time. */
export function ConnectionBadge({ connection, trouble, now }: ConnectionBadgeProps) {
  const { kind } = connection
  const title = kind === 'lost' ? connection.reason : undefined
  const before = kind === 'live' ? null : connection.before
  // A change of stream is no news.
  const isMoving = kind === 'connecting' && before !== null && now - before < IDLE_TIMEOUT_MS
  const silent = isMoving ? null : before
  return (
    <span data-testid="connection" data-state={kind} title={title}>
      {kind === 'live' || isMoving ? (
        <Badge tone={trouble ? 'warn' : 'good'} icon={trouble ? 'warning' : 'circle'}>
          {trouble || 'Live'}
        </Badge>
      ) : (
        <Badge tone="warn" icon="clock">
          {silent === null ? (
            'Connecting…'
          ) : (
            <span>
              <span class="wide-only">This page has had </span>no news for {ageText(now - silent)}
            </span>
          )}
        </Badge>
      )}
      <span class="visually-hidden" role="status">
        {silent === null ? '' : 'The connection is lost'}
      </span>
    </span>
  )
}

const THEME_ICONS = { auto: 'screen', light: 'sun', dark: 'moon' } as const

export function ThemeButton() {
  const chosen = theme.value
  const label = `Theme: ${chosen === 'auto' ? 'as the system' : chosen}. Change it`
  return <Button kind="quiet" icon={THEME_ICONS[chosen]} label={label} onClick={nextTheme} />
}

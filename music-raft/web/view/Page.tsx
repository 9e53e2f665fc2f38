import { effect, signal } from '@preact/signals'
import { Shell } from '../../../common/web/view/Shell.tsx'
import { TabPanel, Tabs } from '../../../common/web/view/Tabs.tsx'
import { now } from '../../../common/web/view/use-now.ts'
import { about, fetchAbout } from '../about.ts'
import { route } from '../failover.ts'
import { connection, startListening } from '../store.ts'
import { watchVotes } from '../voter.ts'
import { guardUnload } from '../writer.ts'
import { Detour } from './Detour.tsx'
import { LeaderBanner } from './LeaderBanner.tsx'
import { LogBars } from './LogBars.tsx'
import { Members } from './Members.tsx'
import { Messages } from './Messages.tsx'
import { NodeCards } from './NodeCards.tsx'
import { acceptDrops, OfferedPlaylist } from './playlist-file.tsx'
import { Queue } from './Queue.tsx'
import { Timeline } from './Timeline.tsx'
import { WhatHappened } from './WhatHappened.tsx'

const TABS = [
  { id: 'cluster', label: 'Cluster' },
  { id: 'queue', label: 'Queue' },
  { id: 'members', label: 'Members' },
] as const

const chosen = signal(tabOf(location.hash))

/** Starts what the page needs. Call it once. */
export function initPage(): void {
  addEventListener('hashchange', () => {
    chosen.value = tabOf(location.hash)
  })
  void fetchAbout()
  effect(() => {
    if (connection.value.kind === 'live' && route.peek().kind !== 'other') void fetchAbout()
  })
  guardUnload()
  watchVotes()
  acceptDrops(() => choose('queue'))
  startListening()
}

/** The Raft page. */
export function Page() {
  const tabs = <Tabs label="Views" tabs={TABS} chosen={chosen.value} choose={choose} />
  return (
    <Shell
      title="Raft"
      icon="raft"
      tabs={tabs}
      connection={connection.value}
      records={about.value?.records === true && chosen.value !== 'queue'}
      now={now.value}
    >
      <Detour view={chosen.value} />
      <TabPanel id={chosen.value}>
        {chosen.value === 'cluster' && <Cluster />}
        {chosen.value === 'queue' && <Queue />}
        {chosen.value === 'members' && <Members />}
      </TabPanel>
      <OfferedPlaylist />
    </Shell>
  )
}

function Cluster() {
  return (
    <div class="cluster">
      <LeaderBanner />
      <NodeCards />
      <div class="two wide-first">
        <Timeline />
        <WhatHappened />
      </div>
      <Words />
      <LogBars />
      <Messages />
    </div>
  )
}

/** Explains the three words that a viewer needs to understand this page. */
function Words() {
  return (
    <details class="as-text">
      <summary>What do “term”, “vote” and “committed” mean?</summary>
      The nodes keep one log. A <b>term</b> is the time of one leader; its number grows with every
      election. Each node has one <b>vote</b> in a term. A node with the votes of more than half of
      the nodes leads. An entry is <b>committed</b> when more than half of the nodes have it on
      disk: from then on it cannot be lost.
    </details>
  )
}

function choose(id: string): void {
  chosen.value = id
  scrollTo({ top: 0 })
  history.replaceState(null, '', `#${id}`)
}

function tabOf(hash: string): string {
  return TABS.find(({ id }) => `#${id}` === hash)?.id ?? 'cluster'
}

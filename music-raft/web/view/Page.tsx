import { computed, effect, signal } from '@preact/signals'
import { server } from '../../../common/web/server.ts'
import { Shell } from '../../../common/web/view/Shell.tsx'
import { TabPanel, Tabs } from '../../../common/web/view/Tabs.tsx'
import { now } from '../../../common/web/view/use-now.ts'
import { about, fetchAbout } from '../about.ts'
import { route } from '../failover.ts'
import { load } from '../loader.ts'
import { noMajority } from '../majority.ts'
import { isOpen } from '../model/outbox.ts'
import { watchClusterId } from '../new-cluster.ts'
import { watchNewSong } from '../new-song.ts'
import { connection, startListening, view } from '../store.ts'
import { watchVotes } from '../voter.ts'
import { writes } from '../writer.ts'
import { Detour } from './Detour.tsx'
import { Diagram } from './Diagram.tsx'
import { LeaderBanner } from './LeaderBanner.tsx'
import { LogBars } from './LogBars.tsx'
import { Members } from './Members.tsx'
import { NodeCards } from './NodeCards.tsx'
import { OfferedPlaylist } from './playlist-file.tsx'
import { Queue } from './Queue.tsx'
import { Timeline } from './Timeline.tsx'
import { useFaults } from './use-kept.ts'
import { WhatHappened } from './WhatHappened.tsx'

const TABS = [
  { id: 'cluster', label: 'Cluster' },
  { id: 'queue', label: 'Queue' },
  { id: 'members', label: 'Members' },
] as const

/** A guest has come for the queue. */
const GUEST_TABS = [TABS[1], TABS[0]] as const

const tabs = computed(() => (server.value.isGuest ? GUEST_TABS : TABS))
const hash = signal(location.hash)
const chosen = computed(
  () => (tabs.value.find(({ id }) => `#${id}` === hash.value) ?? tabs.value[0]).id,
)

/** An ordinary election takes less. */
const ELECTION_MS = 5000

/** Why the cluster takes no changes, in two words. Otherwise ''. */
const trouble = computed(() => {
  if (noMajority.value !== '') return 'No majority'
  const { leadership } = view.value
  return leadership.kind === 'none' && now.value - leadership.since > ELECTION_MS ? 'No leader' : ''
})

/** Starts what the page needs. Call it once. */
export function initPage(): void {
  addEventListener('hashchange', () => {
    hash.value = location.hash
  })
  effect(() => {
    const isDue = connection.value.kind === 'live' || about.peek() === null
    if (isDue && route.peek().kind !== 'other') void fetchAbout()
  })
  // The browser asks before it leaves the page, as long as a song could get lost.
  addEventListener('beforeunload', (event) => {
    if (writes.peek().some(isOpen) || load.peek()?.running === true) event.preventDefault()
  })
  watchVotes()
  watchNewSong()
  watchClusterId()
  startListening()
}

/** The Raft page. */
export function Page() {
  return (
    <Shell
      title="Raft"
      icon="raft"
      tabs={<Tabs label="Views" tabs={tabs.value} chosen={chosen.value} choose={choose} />}
      intro={{ sentence: introSentence(), other: 'Pictures' }}
      connection={connection.value}
      trouble={trouble.value}
      records={about.value?.records === true && chosen.value !== 'queue'}
      now={now.value}
    >
      <Detour view={chosen.value} />
      <TabPanel id={chosen.value}>
        {chosen.value === 'cluster' && <Cluster />}
        {chosen.value === 'queue' && <Queue />}
        {chosen.value === 'members' && <Members />}
      </TabPanel>
      <OfferedPlaylist onDrop={() => choose('queue')} />
    </Shell>
  )
}

function introSentence(): string {
  const what = 'A music queue that several nodes keep in step with Raft'
  if (chosen.value === 'queue') return `${what}: add a song, and vote.`
  if (chosen.value === 'members') return `${what}: hand leadership to another node.`
  const { isGuest, isSupervisor } = server.value
  const mayKill = !isGuest && (isSupervisor || about.value?.faults === true)
  return `${what}: ${mayKill ? 'kill the leader, and watch the election' : 'watch who leads'}.`
}

function Cluster() {
  const faults = useFaults()
  return (
    <div class="stack">
      <LeaderBanner />
      <NodeCards />
      <div class="two">
        <Timeline faults={faults} />
        <WhatHappened faults={faults} />
      </div>
      <Words />
      <LogBars />
      <Diagram />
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
  hash.value = `#${id}`
  scrollTo({ top: 0 })
  history.replaceState(null, '', `#${id}`)
}

import { withSeparators } from '../../../common/list-text.ts'
import { causeOf, silenceWords } from '../../../common/web/model/connection.ts'
import { server } from '../../../common/web/server.ts'
import { Notice } from '../../../common/web/view/parts.tsx'
import { useHeld } from '../../../common/web/view/use-held-rows.ts'
import { about, pageOf, throughGateway } from '../about.ts'
import { route } from '../failover.ts'
import { noMajority } from '../majority.ts'
import { connection } from '../store.ts'

function ownServer(): string {
  if (server.value.isSupervisor) return 'The server'
  return throughGateway() ? 'The gateway' : `Node ${about.value?.id}`
}

/** Why the page hears nothing, as far as it can know. */
function silence(): string {
  return silenceWords(causeOf(connection.value), ownServer(), 'No node answers')
}

/** Says in one line that the page's own node or the majority has failed, and how it goes on. `view`: the chosen tab. */
export function Detour({ view }: { readonly view: string }) {
  const chosen = route.value
  const cause = causeOf(connection.value)
  // The pages of other nodes are no help to a device without a network, or if the gateway has tried them all.
  const offersLinks = chosen.kind === 'none' && cause !== 'offline' && cause !== 'noNode'
  const link = (id: number) => (
    <a key={id} href={`${pageOf(id)}#${view}`}>
      node {id}
    </a>
  )
  const links = (ids: readonly number[]) => withSeparators(ids.map(link), 'or')
  const others = [...(about.value?.pages.keys() ?? [])].filter(
    (id) => throughGateway() || String(id) !== about.value?.id,
  )
  return useHeld(
    <div class="detour" role="status">
      {chosen.kind === 'other' && (
        <Notice tone="warn" testId="detour">
          {ownServer()} {chosen.ownAnswers ? 'has no leader' : 'does not answer'}. Going on with{' '}
          {link(chosen.node)}.
        </Notice>
      )}
      {(chosen.kind === 'none' || (server.value.isSupervisor && cause !== null)) && (
        <Notice tone="bad" testId="stranded">
          {silence()}.{!offersLinks && ' This page keeps trying.'}
          {offersLinks && chosen.alive.length > 0 && <> Open the page of {links(chosen.alive)}.</>}
          {offersLinks && chosen.alive.length === 0 && others.length > 0 && (
            <> This page reaches no other node. Try the page of {links(others)}.</>
          )}
        </Notice>
      )}
      {/* The view of the cluster says it in its banner. */}
      {view !== 'cluster' && noMajority.value !== '' && (
        <Notice tone="warn" testId="no-majority">
          {noMajority.value}
        </Notice>
      )}
    </div>,
  )
}

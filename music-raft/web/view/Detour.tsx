import { Notice } from '../../../common/web/view/parts.tsx'
import { about, pageOf, throughGateway } from '../about.ts'
import { route } from '../failover.ts'

/** Says in one line that the page's own node has failed, and how it goes on. `view`: where the links lead. */
export function Detour({ view }: { readonly view: string }) {
  const chosen = route.value
  const own = throughGateway() ? 'The gateway' : `Node ${about.value?.id}`
  const link = (id: number) => <a href={`${pageOf(id)}#${view}`}>node {id}</a>
  const links = (ids: readonly number[]) =>
    ids.map((id, at) => (
      <span key={id}>
        {at > 0 && (at === ids.length - 1 ? ' or ' : ', ')}
        {link(id)}
      </span>
    ))
  const others = [...(about.value?.pages.keys() ?? [])].filter(
    (id) => throughGateway() || String(id) !== about.value?.id,
  )
  return (
    <div class="detour" role="status">
      {chosen.kind === 'other' && (
        <Notice tone="warn" testId="detour">
          {own} {chosen.ownAnswers ? 'has no leader' : 'does not answer'}. Going on with{' '}
          {link(chosen.node)}.
        </Notice>
      )}
      {chosen.kind === 'none' && (
        <Notice tone="bad" testId="stranded">
          {own} does not answer.
          {chosen.alive.length > 0 && <> Open the page of {links(chosen.alive)}.</>}
          {chosen.alive.length === 0 && others.length > 0 && (
            <> This page reaches no other node. Try the page of {links(others)}.</>
          )}
        </Notice>
      )}
    </div>
  )
}

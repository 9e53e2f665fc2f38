import { cutOffFrom } from '../../../common/web/model/cuts.ts'
import { ageText, countText, durationText } from '../../../common/web/model/time-format.ts'
import { server } from '../../../common/web/server.ts'
import { NodeCommands } from '../../../common/web/view/NodeCommands.tsx'
import { Badge, Fact } from '../../../common/web/view/parts.tsx'
import { now } from '../../../common/web/view/use-now.ts'
import { about, pageOf, throughGateway } from '../about.ts'
import { ownAnswers, route } from '../failover.ts'
import type { NodeView } from '../model/node-views.ts'
import { nodesText } from '../model/remedy.ts'
import { connection, model, view } from '../store.ts'
import { NodeName, RoleBadge } from './role.tsx'

/** A card for each node, with its role, its vote, and its last contact. */
export function NodeCards() {
  const { nodes } = view.value
  return (
    <section aria-label="Nodes">
      <ul class="nodes">
        {nodes.map((node) => (
          <NodeCard key={node.id} node={node} />
        ))}
      </ul>
    </section>
  )
}

function NodeCard({ node }: { readonly node: NodeView }) {
  const { id, state, freshness: knowledge } = node
  const leads = knowledge === 'live' && state?.role === 'leader'
  const { faults = false, control = false } = about.value ?? {}
  const { isSupervisor, isGuest } = server.value
  const cutOff = cutOffFrom(view.value.cuts, node.name)
  return (
    <li
      class={`node-card ${knowledge} ${leads ? 'leads' : ''}`}
      data-testid={`node-${id}`}
      data-knowledge={knowledge}
      data-role={state?.role ?? ''}
    >
      <div class="node-head">
        <h3>
          <PageLink id={id} />
        </h3>
        <RoleBadge node={node} />
      </div>
      <dl class="facts">
        <Fact name="Term" value={state === null ? '–' : String(state.term)} />
        <Fact name="Vote" value={voteText(node)} />
        <Fact name="Applied" value={state === null ? '–' : countText(state.lastApplied)} />
        <Fact name="Leader heard it" value={contactText(node)} />
      </dl>
      {(faults || (isSupervisor && !isGuest)) && (
        <NodeCommands
          node={node.name}
          name={`node ${id}`}
          answers={knowledge === 'live'}
          disabled={connection.value.kind !== 'live' || !ownAnswers.value}
          canStart={control}
          canCut={faults}
          canElect={faults && !leads && node.member?.voter === true}
          others={view.value.nodes.map(({ name }) => name).filter((name) => name !== node.name)}
          cuts={view.value.cuts}
        />
      )}
      <div class="node-foot">
        {knowledge !== 'live' && <NotHeard node={node} />}
        {cutOff.length > 0 && <Trouble words={`Cut off from ${nodesText(cutOff)}`} />}
        <Warnings node={node} />
      </div>
    </li>
  )
}

function voteText({ state, id }: NodeView): string {
  if (state === null) return '–'
  if (state.votedFor === null) return 'none'
  return state.votedFor === id ? 'itself' : `node ${state.votedFor}`
}

function contactText({ leaderContactMs, freshness: knowledge, state }: NodeView): string {
  if (knowledge === 'live' && state?.role === 'leader') return 'leads'
  if (leaderContactMs === null) return '–'
  return leaderContactMs === 'never' ? 'not yet' : `${durationText(leaderContactMs)} ago`
}

function NotHeard({ node }: { readonly node: NodeView }) {
  const { lastSignAt, reason } = node
  const words =
    lastSignAt === null ? 'Not heard' : `Not heard for ${ageText(now.value - lastSignAt)}`
  return (
    <Badge tone="bad" icon="cross" title={reason}>
      {words}
    </Badge>
  )
}

/** Problems that the node has reported, and that somebody should look into. */
function Warnings({ node }: { readonly node: NodeView }) {
  const { state, member, freshness: knowledge } = node
  const isLive = knowledge === 'live'
  const learner = member !== null && !member.voter
  return (
    <>
      {member === null && knowledge !== 'never' && <Trouble words="No member" />}
      {learner && (
        <Badge tone="off" icon="diamond">
          Learner
        </Badge>
      )}
      {state?.diverged === true && <Trouble words={isLive ? 'Diverged' : 'Had diverged'} />}
      {state?.diskTrouble === true && (
        <Trouble words={isLive ? 'Disk trouble' : 'Had disk trouble'} />
      )}
      {state?.recovering === true && <Trouble words="Began with an empty disk" />}
      {isLive && state?.ready === false && (
        <Trouble words="Not ready" why={state.notReadyBecause} />
      )}
    </>
  )
}

function Trouble({ words, why }: { readonly words: string; readonly why?: string }) {
  return (
    <Badge tone="warn" icon="warning" {...(why === undefined ? {} : { title: why })}>
      {words}
    </Badge>
  )
}

function PageLink({ id }: { readonly id: number }) {
  const page = pageOf(id)
  const name = <NodeName id={id} />
  const isHere = String(id) === model.asked && route.value.kind === 'own' && !throughGateway()
  if (page === null || isHere) return name
  return (
    <a class="node-link" href={page} aria-label={`Node ${id}, its page`}>
      {name}
    </a>
  )
}

import { useRef } from 'preact/hooks'
import { countText } from '../../../common/web/model/time-format.ts'
import { counted } from '../../../common/web/model/wording.ts'
import { server } from '../../../common/web/server.ts'
import { Badge, Button, Card, Field, Notice } from '../../../common/web/view/parts.tsx'
import { Scroll } from '../../../common/web/view/Scroll.tsx'
import { useKeptFocus } from '../../../common/web/view/use-kept-focus.ts'
import { about, pageOf, throughGateway } from '../about.ts'
import { adminToken } from '../api.ts'
import { route } from '../failover.ts'
import type { NodeView } from '../model/node-views.ts'
import { model, view } from '../store.ts'
import { AddLearner } from './AddLearner.tsx'
import { busy, Confirmation, confirmAction, promote, removal, transfer } from './actions.tsx'
import { NodeName, RoleBadge } from './role.tsx'

/** Shows the members of the cluster, and lets the viewer change them. */
export function Members() {
  const { nodes } = view.value
  const members = nodes.filter(({ member }) => member !== null)
  const others = nodes.filter(({ member }) => member === null)
  const may = mayChange()
  return (
    <div class="stack">
      <WhereToChange />
      <Card title="Members" note={countsText(members)} testId="members">
        <Scroll class="table-scroll" label="Members of the cluster">
          <table class="table members">
            <caption class="visually-hidden">Members of the cluster</caption>
            <thead>
              <tr>
                <th scope="col">Node</th>
                <th scope="col">Role</th>
                <th scope="col">Vote</th>
                <th scope="col">Address</th>
                <th scope="col">The leader</th>
                <th scope="col" class="number">
                  Log matches up to
                </th>
                <th scope="col">Change</th>
              </tr>
            </thead>
            <tbody>
              {[...members, ...others].map((node) => (
                <MemberRow key={node.id} node={node} may={may} />
              ))}
            </tbody>
          </table>
        </Scroll>
        {members.filter(isAwaited).map(({ id, member }) => (
          <Notice key={id} tone="warn" testId="not-started">
            Node {id} does not answer at <code>{member?.address}</code>. Adding a node does not
            start it: start it there, with <code>NODE_ID={id}</code> and <code>JOIN=true</code>.
            {id === 6 && server.value.isSupervisor && (
              <>
                {' '}
                Under npm start, run <code>{server.value.startCommand} raft-node6</code>.
              </>
            )}
          </Notice>
        ))}
        <p class="busy" role="status">
          {busy.value}
        </p>
      </Card>
      <div class="two">
        <AddLearner disabled={!may} nodes={nodes} />
      </div>
      <Confirmation />
    </div>
  )
}

/** A learner that neither the leader nor this page has ever heard. */
function isAwaited({ member, freshness, leaderContactMs }: NodeView): boolean {
  return member?.voter === false && freshness === 'never' && leaderContactMs === 'never'
}

function countsText(members: readonly NodeView[]): string {
  if (members.length === 0) return 'not known yet'
  const voters = members.filter(({ member }) => member?.voter === true).length
  const learners = members.length - voters
  const rest = learners === 0 ? '' : `, ${counted(learners, 'learner')}`
  return `${counted(voters, 'voter')}${rest}; ${counted(Math.floor(voters / 2) + 1, 'is', 'are')} a majority`
}

/** Whether this page can change the members. The supervisor finds the leader. A node must be the leader itself. */
function mayChange(): boolean {
  const { leadership } = view.value
  if (server.value.isSupervisor) return leadership.kind === 'leader'
  const asksOwn = route.value.kind === 'own' && !throughGateway()
  return asksOwn && leadership.kind === 'leader' && String(leadership.id) === model.asked
}

function WhereToChange() {
  const { leadership } = view.value
  const token = about.value?.adminToken === true
  if (mayChange()) return token ? <TokenField /> : null
  if (leadership.kind !== 'leader') {
    return <Notice tone="warn">Only a leader can change members. None is heard now.</Notice>
  }
  const page = pageOf(leadership.id)
  return (
    <Notice tone="off" testId="to-leader">
      Only the page of the leader can change members.{' '}
      {page === null ? (
        `That is node ${leadership.id}.`
      ) : (
        <a href={`${page}#members`}>Open the page of node {leadership.id}</a>
      )}
    </Notice>
  )
}

function TokenField() {
  return (
    <Card title="Token">
      <Field label="Admin token, sent with every change">
        {(id) => (
          <input
            id={id}
            class="input"
            type="password"
            autocomplete="off"
            value={adminToken.value}
            onInput={(event) => {
              adminToken.value = event.currentTarget.value
            }}
          />
        )}
      </Field>
    </Card>
  )
}

/** The leader's replication mode for a follower, in words. The keys are the modes of its progress. */
const REPLICATION_MODES: Readonly<Record<string, string>> = {
  probe: 'compares the logs',
  replicate: 'sends entries',
  snapshot: 'sends a snapshot',
}

interface MemberRowProps {
  readonly node: NodeView
  readonly may: boolean
}

function MemberRow({ node, may }: MemberRowProps) {
  const { id, member, freshness: knowledge, matchIndex } = node
  const leads = knowledge === 'live' && node.state?.role === 'leader'
  // Only a leader that is heard now can say what it does.
  const mode = node.leaderContactMs === null ? '' : (member?.state ?? '')
  const box = useRef<HTMLDivElement>(null)
  useKeptFocus(box)
  return (
    <tr data-testid={`member-${id}`}>
      <th scope="row">
        <NodeName id={id} />
      </th>
      <td>
        <RoleBadge node={node} />
      </td>
      <td>
        <Vote node={node} />
      </td>
      <td data-name="Address">
        <code>{member?.address ?? '–'}</code>
      </td>
      <td data-name="The leader">{REPLICATION_MODES[mode] ?? '–'}</td>
      <td class="number" data-name="Log matches up to">
        {matchIndex === null ? '–' : countText(matchIndex)}
      </td>
      <td>
        <div ref={box} tabIndex={-1} class="deeds">
          {member !== null && <Actions node={node} may={may} leads={leads} />}
        </div>
      </td>
    </tr>
  )
}

function Vote({ node: { member } }: { readonly node: NodeView }) {
  if (member === null) {
    return (
      <Badge tone="warn" icon="question">
        No member
      </Badge>
    )
  }
  return (
    <Badge tone={member.voter ? 'good' : 'off'} icon={member.voter ? 'check' : 'diamond'}>
      {member.voter ? 'Voter' : 'Learner'}
    </Badge>
  )
}

interface ActionsProps extends MemberRowProps {
  readonly leads: boolean
}

function Actions({ node: { id, member }, may, leads }: ActionsProps) {
  const voter = member?.voter === true
  return (
    <>
      {voter && !leads && (
        <Button
          subject={`transfer ${id}`}
          disabled={!may}
          onClick={() => confirmAction(transfer(id))}
        >
          Make leader
        </Button>
      )}
      {!voter && (
        <Button
          subject={`promote ${id}`}
          disabled={!may}
          onClick={() => confirmAction(promote(id))}
        >
          Let it vote
        </Button>
      )}
      <Button
        kind="danger"
        subject={`remove ${id}`}
        disabled={!may}
        onClick={() => confirmAction(removal(id, voter))}
      >
        Remove
      </Button>
    </>
  )
}

import type { Readable } from 'node:stream'
import { text } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import { messageOf } from '../../common/errors.ts'
import { type Inventory, Refusal } from '../../common/operator/maintenance.ts'
import { type Assessment, assess, type Holder } from './assessment.ts'
import { httpGet } from './http-get.ts'
import { repairStep } from './plan.ts'
import { askNodes } from './survey.ts'

/** A backup waits this long for an election. */
const ELECTION_TIMEOUT_MS = 10_000
const POLL_MS = 250
/** A download that makes no progress for this long fails. */
const IDLE_TIMEOUT_MS = 30_000

/** See `Maintenance.backup`. The node first makes a linearizable read, so its state holds all that was acknowledged. */
export async function backup(inventory: Inventory): Promise<Readable> {
  const until = performance.now() + ELECTION_TIMEOUT_MS
  for (;;) {
    const state = assess(await askNodes(inventory))
    const source = sourceIn(state)
    const file = source === undefined ? null : await download(inventory, source)
    if (file !== null) return file
    if (performance.now() > until) throw noLeader(state)
    await sleep(POLL_MS)
  }
}

/**
 * The leader, or a ready follower of a leader that is not in the list. The leader need not be ready: without its data
 * directory it still serves reads. Throws Refusal if waiting cannot help.
 */
function sourceIn(state: Assessment): Holder | undefined {
  if (state.clusters.length > 1) {
    throw refusal(
      state,
      'The music nodes belong to several clusters, so a backup would hold only one.',
    )
  }
  if (state.nodes.every(({ status }) => status === null))
    throw refusal(state, 'No music node answers.')
  const standsIn = ({ status }: Holder): boolean =>
    status?.notReadyBecause === '' && !state.nodes.some(({ id }) => id === status.leaderId)
  return state.cluster?.holders
    .filter((it) => it.status?.hasSaved === false && (it.status.leaderId === it.id || standsIn(it)))
    .sort((a, b) => b.facts.term - a.facts.term)[0]
}

/** null: no majority has confirmed that the leader still leads. */
async function download(inventory: Inventory, { name }: Holder): Promise<Readable | null> {
  const failed = (why: string) => new Refusal(`${name} gives no backup: ${why}`)
  const response = await httpGet(inventory, name, '/backup', IDLE_TIMEOUT_MS).catch(
    (error: unknown) => {
      throw failed(`${messageOf(error)}.`)
    },
  )
  if (response.statusCode === 200) return response
  const body = await text(response)
  if (body.includes('"NO_LEADER"')) return null
  throw failed(/"message": ?"([^"]*)"/.exec(body)?.[1] ?? `HTTP status ${response.statusCode}.`)
}

function noLeader(state: Assessment): Refusal {
  const why = 'The music has no leader, so no node can tell whether it has all writes.'
  const [unsaved] = state.unsaved
  if (unsaved === undefined) return refusal(state, why)
  const first =
    'Nodes without their files do not vote. Do not stop them. Save their memory, and then make the backup:'
  return new Refusal(why, [{ do: 'manual', text: first }, repairStep(state, unsaved)])
}

function refusal({ cluster, nodes }: Assessment, why: string): Refusal {
  return new Refusal(why, [{ do: 'inspect', node: cluster?.best.name ?? nodes[0]?.name ?? '' }])
}

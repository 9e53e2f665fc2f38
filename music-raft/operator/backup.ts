import type { Readable } from 'node:stream'
import { text } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import { messageOf } from '../../common/errors.ts'
import { type Inventory, Refusal } from '../../common/operator/maintenance.ts'
import { assess, type Holder } from './assessment.ts'
import { httpGet } from './http-get.ts'
import { askNodes } from './survey.ts'

/** A backup waits this long for an election. */
const ELECTION_TIMEOUT_MS = 10_000
const POLL_MS = 250
/** A download that makes no progress for this long fails. */
const IDLE_TIMEOUT_MS = 30_000

/** See `Maintenance.backup`. The leader first confirms that its state holds all that was acknowledged. */
export async function backup(inventory: Inventory): Promise<Readable> {
  const { name } = await findLeader(inventory)
  const failed = (why: string) => new Refusal(`${name} gives no backup: ${why}`)
  const response = await httpGet(inventory, name, '/backup', IDLE_TIMEOUT_MS).catch(
    (error: unknown) => {
      throw failed(`${messageOf(error)}.`)
    },
  )
  if (response.statusCode === 200) return response
  const body = await text(response)
  throw failed(/"message": ?"([^"]*)"/.exec(body)?.[1] ?? `HTTP status ${response.statusCode}.`)
}

async function findLeader(inventory: Inventory): Promise<Holder> {
  const until = performance.now() + ELECTION_TIMEOUT_MS
  for (;;) {
    const { nodes: views, clusters } = assess(await askNodes(inventory))
    const [cluster, other] = clusters
    const inspect = [{ do: 'inspect', node: cluster?.best.name ?? views[0]?.name ?? '' }] as const
    if (other !== undefined) {
      const why = 'The music nodes belong to several clusters, so a backup would hold only one.'
      throw new Refusal(why, inspect)
    }
    if (cluster?.leader) return cluster.leader
    if (views.every(({ status }) => status === null)) {
      throw new Refusal('No music node answers.', inspect)
    }
    if (performance.now() > until) {
      const why = 'The music has no leader, so no node can tell whether it has all writes.'
      throw new Refusal(why, inspect)
    }
    await sleep(POLL_MS)
  }
}

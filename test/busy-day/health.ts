import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import { messageOf } from '../../common/errors.ts'
import type { RaftCluster } from '../../music-raft/test/cluster.ts'
import type { PictureCluster } from '../../picture-2pc/test/cluster.ts'
import { eventually } from '../support/child.ts'
import { DEADLINE_MS } from './tally.ts'

const POLL_MS = 500

/**
 * Waits until all nodes are ready, and then polls them as a load balancer does. The coordinator answers for the
 * participants. `check` fails if a node has been unready since, or if there has been an election.
 */
export async function watchHealth(
  store: PictureCluster,
  queue: RaftCluster,
): Promise<AsyncDisposable & { check(): Promise<string> }> {
  const urls = [store, ...queue.nodes].map(({ url }) => `${url}/readyz`)
  const poll = async () => (await Promise.all(urls.map(complaintsOf))).flat()
  const terms = () => Promise.all(queue.nodes.map(async (node) => (await node.status()).term))
  await eventually('all nodes are ready', async (see) => see(await poll()).length === 0)
  const firstTerms = await terms()
  const logs = queue.nodes.map(({ child }) => ({ child, from: child.lines.length }))

  const complaints = new Set<string>()
  let polls = 0
  let isOver = false
  const polling = (async () => {
    for (; !isOver; polls += 1) {
      for (const complaint of await poll()) complaints.add(complaint)
      await sleep(POLL_MS)
    }
  })()
  return {
    check: async () => {
      // A stall of a music node can end between two polls, but it is logged.
      const lines = logs.flatMap(({ child, from }) => child.lines.slice(from))
      const stalls = lines.filter((line) => line.includes('is not ready'))
      assert.deepEqual(
        { unready: [...complaints, ...stalls], terms: await terms() },
        { unready: [], terms: firstTerms },
      )
      return `no election, and all nodes were ready in ${polls} polls`
    },
    [Symbol.asyncDispose]: () => {
      isOver = true
      return polling
    },
  }
}

async function complaintsOf(url: string): Promise<string[]> {
  try {
    const response = await fetch(url, { signal: AbortSignal.timeout(DEADLINE_MS) })
    const text = await response.text()
    return response.ok ? [] : [`${url}: ${text}`]
  } catch (error) {
    return [`${url}: ${messageOf(error)}`]
  }
}

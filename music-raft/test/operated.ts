import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import {
  type Finding,
  type Inventory,
  isLocal,
  type Step,
} from '../../common/operator/maintenance.ts'
import { maintenance } from '../operator/maintenance.ts'
import type { Node, RaftCluster } from './cluster.ts'

const MAX_ROUNDS = 200

/** An operator who does only what the doctor says. */
export class Operator {
  /** The losses that repairs have announced. */
  readonly losses: string[] = []
  /** What the doctor has asked of a person. This operator does none of it. */
  readonly sentences: string[] = []
  /** The codes of all faults that the doctor has reported. */
  readonly seen = new Set<string>()
  readonly #cluster: RaftCluster
  readonly #inContainers: boolean

  /** `inContainers`: each command sees only the disk of one node. */
  constructor(cluster: RaftCluster, { inContainers = false } = {}) {
    this.#cluster = cluster
    this.#inContainers = inContainers
  }

  inventory(at = 'raft-node1'): Inventory {
    const { nodes } = this.#cluster
    const PEERS = nodes.map(({ id, peerAddress }) => `${id}=${peerAddress}`).join()
    return {
      progress: () => undefined,
      nodes: nodes.map(({ id, child: { name }, port, url, dataDir }) => {
        const env = { NODE_ID: String(id), PEERS, DATA_DIR: dataDir }
        const isVisible = !this.#inContainers || name === at
        const addresses = { grpc: `127.0.0.1:${port}`, http: url }
        return { name, ...addresses, env: isVisible ? env : null, exitCode: null }
      }),
    }
  }

  /** Takes the steps of the first fault, until there is none. */
  async heal({ verify = false } = {}): Promise<void> {
    let at = 'raft-node1'
    let fault: Finding | undefined
    for (let round = 0; round < MAX_ROUNDS; round += 1) {
      const findings = await maintenance.diagnose(this.inventory(at), { verify })
      const faults = findings.filter(({ severity }) => severity === 'fault')
      for (const { code } of faults) this.seen.add(code)
      fault = faults[0]
      if (fault === undefined) return
      for (const step of fault.next) {
        if (step.do === 'inspect') at = step.node
        else await this.#take(step)
      }
    }
    assert.fail(`the doctor still says: ${fault?.text}`)
  }

  async plan(name: string, from: string | null = null) {
    const inventory = this.inventory(name)
    const node = inventory.nodes.filter(isLocal).find((each) => each.name === name)
    assert(node !== undefined)
    return maintenance.planRepair(inventory, node, { from })
  }

  async #take(step: Step): Promise<void> {
    if (step.do === 'wait') return sleep(300)
    if (step.do === 'manual') return void this.sentences.push(step.text)
    if (step.do === 'restart') await kill(...step.nodes.map((name) => this.#node(name)))
    if (step.do === 'start' || step.do === 'restart') {
      await Promise.all(step.nodes.map((name) => start(this.#node(name))))
      return
    }
    if (step.do === 'client') {
      const { code, stderr } = await musicQueue(this.#cluster, ...step.words)
      return assert.equal(code, 0, stderr)
    }
    assert(step.do === 'repair', `unexpected step ${JSON.stringify(step)}`)
    // The line for a container is `stop && repair && up`, with no pause.
    const { child } = this.#node(step.node)
    const stopsFirst = this.#inContainers && !step.keepRunning
    if (stopsFirst && child.running) await child.end('SIGTERM')
    const { stop, saveState, endsWithRestart } = await this.plan(step.node)
    if (this.#inContainers && saveState === undefined)
      assert.deepEqual(stop, [], 'the printed repair lacks its stop')
    await saveState?.()
    for (const name of stop) await this.#node(name).child.end('SIGTERM')
    if (endsWithRestart) return this.#take({ do: 'start', nodes: stop })
    const plan = await this.plan(step.node)
    if (plan.actions.length === 0) return this.#take({ do: 'start', nodes: [step.node] })
    this.losses.push(...plan.losses)
    for (const next of (await plan.execute()).next) await this.#take(next)
  }

  #node(name: string): Node {
    return this.#cluster.node(Number(name.slice('raft-node'.length)))
  }
}

/** Resolves when the node takes part, waits for others, or has ended. */
export async function start({ child }: Node): Promise<void> {
  if (child.running) return
  const from = child.lines.length
  child.start()
  const said = /begins in term|waits to hear/
  while (child.running && !child.lines.slice(from).some((line) => said.test(line))) await sleep(50)
}

/** Runs the command line of the queue. */
export function musicQueue(
  { nodes }: RaftCluster,
  ...words: readonly string[]
): Promise<{ code: unknown; stderr: string }> {
  const endpoints = nodes.map(({ port }) => `127.0.0.1:${port}`).join()
  const line = [join(import.meta.dirname, '../client/cli.js'), '--endpoints', endpoints, ...words]
  return new Promise((resolve) =>
    execFile(process.execPath, line, (error, _out, stderr) =>
      resolve({ code: error?.code ?? 0, stderr }),
    ),
  )
}

export async function kill(...nodes: readonly Node[]): Promise<void> {
  await Promise.all(nodes.map(({ child }) => (child.running ? child.end('SIGKILL') : null)))
}

export async function loseDisks(...nodes: readonly Node[]): Promise<void> {
  await kill(...nodes)
  for (const { dataDir } of nodes) await rm(dataDir, { recursive: true, force: true })
}

import { noFaults } from '../../../lab/world/network.ts'
import { Random } from '../../../lab/world/random.ts'
import type { NodeName, Operation } from '../../protocol/messages.ts'
import { checkInvariants } from './checkers/all.ts'
import { Client, upload } from './client.ts'
import { coordinatorName } from './coordinator-process.ts'
import { chooseFaults, type LastingFault } from './lasting-faults.ts'
import { calm, planOf } from './plan.ts'
import type { Result } from './run-seed.ts'
import { World } from './world.ts'

/** Virtual milliseconds. After this long, the cluster must know of a fault. */
const LASTING_MS = 15_000
const ANSWER_MS = 90_000
const PROMPT_READ_MS = 1000
const BUSY = 'busy.png'
const QUIET = 'quiet.png'

/**
 * A cluster gets one or two lasting faults while a client works. Before they are healed, health must be true, and what
 * can be served must be served. Afterwards it must become ready without any request, and all invariants must hold.
 */
export async function runHalfFailures(seed: number, tracing = false): Promise<Result> {
  const random = new Random(seed, 'half failures')
  const voteTimeout = random.between(500, 2000)
  const plan = { ...planOf(seed), clients: 0, network: noFaults, faults: calm.faults, voteTimeout }
  const rest = { saveTime: calm.saveTime, maxPrepared: calm.maxPrepared, clockRate: calm.clockRate }
  // The ack timeout may be shorter than a round trip that is quick enough for a vote.
  const delivery = { ...plan.delivery, ackTimeout: random.pick([50, voteTimeout]) }
  const world = new World({ ...plan, ...rest, delivery }, tracing)
  try {
    return { world, found: await new HalfFailures(world, random).run() }
  } catch (error) {
    return { world, found: [error instanceof Error ? `${error.stack}` : String(error)] }
  }
}

class HalfFailures {
  readonly #world: World
  readonly #random: Random
  readonly #client: Client
  readonly #faults: readonly LastingFault[]
  readonly #found: string[] = []
  #worksUntil = 0

  constructor(world: World, random: Random) {
    this.#world = world
    this.#random = random
    this.#client = new Client('user', world, 0, random)
    const names = world.nodes.map(({ name }) => name)
    this.#faults = chooseFaults(random, names, world.plan.voteTimeout)
  }

  async run(): Promise<readonly string[]> {
    const world = this.#world
    const { scheduler, coordinator, history } = world
    await world.start()
    this.#client.start()
    await scheduler.run(5000)
    for (const name of [BUSY, QUIET]) await this.#commits(name, upload(name))
    await scheduler.run(5000)

    world.trace(`lasting faults: ${JSON.stringify(this.#faults)}`)
    history.count('strikes')
    for (const { kind } of this.#faults) history.count(kind)
    world.lasting.all = this.#faults
    coordinator.noticeLostConnections()
    // A load balancer sends nothing more to a node that is not ready. So sometimes there is only one request.
    this.#worksUntil = this.#random.pick([scheduler.now, Number.POSITIVE_INFINITY])
    this.#work()
    const isHarmless = this.#faults.every((fault) => this.#isHarmless(fault))
    const wasUnready = await scheduler.run(LASTING_MS, () => isHarmless && !coordinator.isReady)
    if (wasUnready) this.#broken('it is not ready, although these faults are harmless')
    await this.#checkHealth()
    await this.#checkReads()

    this.#worksUntil = 0
    world.lasting.all = []
    await world.heal()
    await world.settle()
    if (!coordinator.isReady) this.#broken('it is not ready again after the faults are healed')
    return [...this.#found, ...(await checkInvariants(world))]
  }

  #work(): void {
    this.#world.begin(this.#client, BUSY, { kind: 'like' }, () => {
      if (this.#world.scheduler.now < this.#worksUntil) this.#client.after(100, () => this.#work())
    })
  }

  /** Whether every transaction can still commit. The coordinator's disk may be slow, because no timeout waits for it. */
  #isHarmless(fault: LastingFault): boolean {
    const isCoordinator = fault.node === coordinatorName
    if ('ms' in fault) {
      return (
        fault.ms < this.#world.plan.voteTimeout || (isCoordinator && fault.kind === 'slow disk')
      )
    }
    return fault.kind === (isCoordinator ? 'closed to others' : 'cannot call out')
  }

  async #checkHealth(): Promise<void> {
    const { coordinator, history } = this.#world
    const { isReady, blamed } = coordinator
    history.count(isReady ? 'ready with a fault' : 'unready by a fault')
    if (isReady) {
      const commits = await this.#commits(QUIET, { kind: 'like' })
      if (!commits) this.#broken('it says that it is ready, but a like does not commit')
      return
    }
    if (blamed.length === 0) this.#broken('it is not ready, and names no node')
    const ownLinks = this.#faults.some(
      ({ node, kind }) => node === coordinatorName && !kind.endsWith('disk'),
    )
    const innocent = blamed.find((name) => !ownLinks && !this.#hasFault(name))
    if (innocent !== undefined) this.#broken(`it blames ${innocent}, which works`)
  }

  async #checkReads(): Promise<void> {
    const { coordinator, participants, lasting, scheduler } = this.#world
    const works = (name: NodeName) => !this.#hasFault(name) && !lasting.drops(coordinatorName, name)
    if (!participants.some(works)) return
    let isRead = false
    void coordinator.read(QUIET).then((found) => {
      isRead = found
    })
    // A coordinator with a fault of its own may have had no chance to see who is slow.
    const limit = this.#hasFault(coordinatorName) ? ANSWER_MS : PROMPT_READ_MS
    if (!(await scheduler.run(limit, () => isRead))) {
      this.#broken(`a picture is not read within ${limit} ms, although a participant works`)
    }
  }

  #hasFault(name: NodeName): boolean {
    return this.#faults.some(({ node }) => node === name)
  }

  async #commits(filename: string, operation: Operation): Promise<boolean> {
    let commits: boolean | null = null
    this.#client.call(
      coordinatorName,
      { kind: 'Begin', filename, operation },
      ANSWER_MS,
      (reply) => {
        commits = reply?.kind === 'outcome' && reply.outcome.decision === 'commit'
      },
    )
    await this.#world.scheduler.run(ANSWER_MS, () => commits !== null)
    return commits === true
  }

  #broken(what: string): void {
    this.#found.push(`half failures: ${what}: ${JSON.stringify(this.#faults)}`)
  }
}

import assert from 'node:assert/strict'
import { Random } from '../../../../lab/world/random.ts'
import { extension } from '../../../library/checks/extension.ts'
import type { RaftError } from '../../../library/error.ts'
import type { Replica } from '../../../library/replica/replica.ts'
import { settingsOf } from '../../../library/settings.ts'
import type { Member, NodeId } from '../../../raft/messages.ts'
import { addressOf } from '../../simulation/plan.ts'
import { quietWorld } from '../../simulation/quiet-cluster.ts'
import type { Workload } from '../../simulation/workload.ts'
import { World } from '../../simulation/world.ts'
import { serialsOf } from './bank.ts'
import { Program } from './program.ts'

/** The operator waits this long for anything, in virtual time. */
const PATIENCE_MS = 90_000
const POLL_MS = 20
const MEAN_WRITE_INTERVAL_MS = 300

/** The machines of one user, with the library's shipped settings, and what that user's clients were told. */
export class Site {
  readonly random: Random
  /** A restore begins another history, and so another world with new checkers. */
  world: World
  members: Program[] = []
  acknowledged = new Set<number>()
  /** The file of the last `backup` without `stale`. */
  archive: Buffer | null = null
  /** Clients write all the time. */
  isBusy = false
  readonly #refused = new Set<number>()
  readonly #tracing: boolean
  #serial = 0

  constructor(seed: number, tracing = false) {
    this.random = new Random(seed, 'operator')
    this.#tracing = tracing
    this.world = this.newWorld()
  }

  get peers(): Member[] {
    return this.members
      .map(({ id }) => ({ id, address: addressOf(id) }))
      .sort((a, b) => a.id - b.id)
  }

  get leader(): Program {
    const leads = ({ server }: Program): boolean => server?.leadership.role === 'leader'
    return this.members.find(leads) ?? assert.fail('nobody leads')
  }

  anyMember(): Program {
    return this.random.any(this.members) ?? assert.fail()
  }

  newWorld(): World {
    const { plan } = quietWorld({ voters: 0 })
    const of = (clock: unknown): Program =>
      world.nodes.find(({ incarnation }) => incarnation === clock) as Program
    const workload: Pick<Workload<Replica>, 'machine' | 'start' | 'extension'> = {
      extension,
      machine: (clock) => of(clock).newReplica(),
      start: (node, replica, platform) => of(platform.clock).open(node, replica, platform),
    }
    const own = {
      seed: this.random.below(2 ** 30),
      clients: { ...plan.clients, count: 0 },
      outage: 500,
      far: { ids: [1 + this.random.below(5)], delay: this.random.pick([0, 5, 40]) },
    }
    const world: World = new World(
      { ...plan, ...own },
      this.#tracing,
      workload as unknown as Workload,
    )
    const write = (): void => {
      const member = this.anyMember()
      const isFee = member.version === 3 && this.random.chance(0.3)
      if (this.isBusy && member.isOpen) void this.write(member, isFee ? 'fee' : 'transfer')
      world.scheduler.after(this.random.waiting(MEAN_WRITE_INTERVAL_MS), write)
    }
    world.scheduler.after(0, write)
    return world
  }

  /** A machine with an empty disk. It counts as a member from now on, and does not run yet. */
  provide(id: NodeId): Program {
    if (this.world.node(id) === undefined) this.world.nodes.push(new Program(this.world, id, true))
    const program = this.world.node(id) as Program
    program.wipe()
    this.members.push(program)
    return program
  }

  async found(size: number): Promise<void> {
    for (let id = 1; id <= size; id += 1) this.provide(id)
    for (const member of this.members) this.start(member, false)
    await this.settle()
  }

  /** With all members in `peers`. Small limits let a short log stand for a long one. */
  start(program: Program, join = true): void {
    const settings = settingsOf(program.id, this.peers, join)
    const limits = {
      trailingEntries: this.random.pick([0, 5, 1000]),
      maxMessageEntries: this.random.pick([2, 100]),
    }
    program.settings = { ...settings, core: { ...settings.core, ...limits } }
    program.isWanted = true
    program.start()
  }

  async stop(
    program: Program,
    how = this.random.pick(['close', 'process', 'power'] as const),
  ): Promise<void> {
    program.isWanted = false
    if (how === 'close' && program.isOpen) program.stop()
    else program.crash(how === 'power' ? how : 'process')
    await this.until(`n${program.id} ends`, () => !program.isUp)
  }

  async closeWithSnapshot(program: Program): Promise<void> {
    program.owesSnapshot = true
    await this.stop(program, 'close')
    assert(!program.owesSnapshot, `n${program.id} took no snapshot at its close`)
  }

  async snapshot({ id, server }: Program): Promise<void> {
    const before = server?.raft.snapshot
    server?.loop?.compactor.replaceDamaged()
    await this.until(`n${id} takes a snapshot`, () => server?.raft.snapshot !== before)
  }

  /** Resolves with the error. null: the write was acknowledged. */
  async write({ library }: Program, command: 'transfer' | 'fee'): Promise<RaftError | null> {
    const serial = ++this.#serial
    try {
      await library.write(command, serial)
      this.acknowledged.add(serial)
      return null
    } catch (error) {
      if ((error as RaftError).code === 'NO_EFFECT') this.#refused.add(serial)
      return error as RaftError
    }
  }

  /** Lets virtual time pass. Rejects if that does not help, or if a checker of the world fails. */
  async until(what: string, isDone: () => boolean, pollMs = POLL_MS): Promise<void> {
    const { scheduler } = this.world
    for (let waitedMs = 0; !isDone(); waitedMs += pollMs) {
      if (waitedMs > PATIENCE_MS) assert.fail(`Waited in vain until ${what}: ${this.#describe()}`)
      await this.pass(pollMs)
    }
    await scheduler.settled()
  }

  async pass(ms: number): Promise<void> {
    const { world } = this
    world.scheduler.after(ms, () => undefined)
    await world.scheduler.run(ms, () => world.failure !== null)
    if (world.failure !== null) assert.fail(world.failure)
  }

  /** Lets virtual time pass until a call of the library has ended. */
  async call<T>(call: Promise<T>): Promise<T> {
    let isDone = false
    void Promise.allSettled([call]).then(() => {
      isDone = true
    })
    await this.until('a call ends', () => isDone, 1)
    return call
  }

  /** All members become ready and equal, know each other, and have every acknowledged write once. */
  async settle(): Promise<void> {
    this.isBusy = false
    const { members, peers } = this
    await this.until('all are ready and have applied the same', () => {
      const last = Math.max(...members.map(({ server }) => server?.log.lastIndex ?? 0))
      return members.every((each) => each.isReady && each.server?.loop?.lastApplied === last)
    })
    for (const { id, library, bank, version, errors } of members) {
      assert.deepEqual(
        library.status().members,
        peers.map((peer) => ({ ...peer, voter: true })),
      )
      assert.deepEqual(bank, members[0]?.bank, `n${id} has another state`)
      const isReported = errors.some((text) => text.includes('"fee"'))
      assert.equal(isReported, version < 3 && bank.fees.length > 0, `n${id} reports a rollback`)
      if (isReported) this.world.count('old version reported')
      this.checkHolds(`n${id}`, serialsOf(bank), this.acknowledged)
    }
  }

  checkHolds(who: string, serials: readonly number[], expected: Iterable<number>): void {
    const held = new Set(serials)
    const missing = [...expected].filter((serial) => !held.has(serial))
    assert(missing.length === 0, `${who} lacks ${missing.length} acknowledged writes`)
    assert(held.size === serials.length, `${who} has a write twice`)
    assert(!serials.some((serial) => this.#refused.has(serial)), `${who} has a refused write`)
  }

  #describe(): string {
    return JSON.stringify(
      this.members.map((each) => (each.isOpen ? each.library.status() : 'down')),
    )
  }
}

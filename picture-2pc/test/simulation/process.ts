import { CorruptLog } from '../../../common/disk/storage-errors.ts'
import { messageOf } from '../../../common/errors.ts'
import type { ClockModel, ProcessIncarnation } from '../../../lab/world/incarnation.ts'
import { Machine } from '../../../lab/world/machine.ts'
import type { Envelope } from '../../../lab/world/process.ts'
import { Random } from '../../../lab/world/random.ts'
import type { NodeName, Space } from '../../protocol/messages.ts'
import type { AnyDisk } from './disk.ts'
import { about, describe, type Reply, type Request } from './messages.ts'
import type { World } from './world.ts'

/** A process with a name. It makes calls and answers them, and fails in all the ways that the adversary wants. */
export abstract class Process extends Machine {
  readonly name: NodeName
  /** The free space on its disk, which its driver polls. A restart frees the disk. */
  space: Space = 'plenty'
  /** When its disk was last swapped for another one. */
  restoredAt = Number.NEGATIVE_INFINITY
  protected readonly world: World
  /** Until then, its disk takes nothing. */
  #stalledUntil = 0
  #onNextSave: (() => void) | null = null
  #isRotten = false
  /** It runs on an empty disk by mistake. Nobody works with it until its own disk is back. */
  protected isIdle = false

  constructor(name: NodeName, world: World) {
    super(world.scheduler)
    this.name = name
    this.world = world
  }

  protected override clock(): ClockModel {
    const { clockRate, clockOffset } = this.world.plan
    return { rate: clockRate(this.name), offset: clockOffset(this.name), turn: 0 }
  }

  protected override boot(incarnation: ProcessIncarnation): void {
    this.world.trace(`${this.name} starts`)
    this.runs(this.#begin(incarnation))
  }

  async #begin(incarnation: ProcessIncarnation): Promise<void> {
    const { plan, scheduler, history } = this.world
    if (plan.faults.kinds.length > 0) {
      const random = new Random(plan.seed, `start of ${this.name} at ${scheduler.now}`)
      if (await this.disk?.killFirstStart(random)) history.count('first starts killed')
    }
    try {
      await this.open(incarnation)
    } catch (error) {
      if (!(error instanceof CorruptLog) || !this.#isRotten) throw error
      this.world.trace(`${this.name} refuses to start: ${error.message}`)
      this.world.history.count('damaged logs refused')
      this.end()
      return
    }
    this.#isRotten = false
  }

  runs(work: Promise<void>): void {
    this.world.scheduler.runs(work)
  }

  /** Something goes wrong with it. */
  override crash(): void {
    if (this.isUp) this.world.history.count('crashes')
    this.end()
  }

  /** The same, but not counted as a fault. */
  end(): void {
    super.crash()
  }

  protected override forget(): void {
    this.space = 'plenty'
    this.#onNextSave = null
    this.world.trace(`${this.name} crashes`)
    this.runs(this.#leaveDisk())
  }

  async #leaveDisk(): Promise<void> {
    const torn = await this.disk?.crash(this.world.ending())
    if (torn) this.world.history.count('torn writes')
  }

  override pause(): void {
    if (!this.isRunning) return
    this.world.trace(`${this.name} stops`)
    this.world.history.count('pauses')
    super.pause()
  }

  override resume(): void {
    if (this.incarnation?.isPaused) this.world.trace(`${this.name} goes on`)
    super.resume()
  }

  /** Later, if the process has not died meanwhile. */
  after(delay: number, run: () => void): void {
    this.incarnation?.after(delay, run)
  }

  now(): number {
    return this.incarnation?.now() ?? 0
  }

  /** Calls `done` when a forced write that begins now has ended. */
  forceWrite(done: () => void): void {
    const { world, name } = this
    if (world.lasting.hangs(name)) return this.after(100, () => this.forceWrite(done))
    const stalled = Math.max(0, this.#stalledUntil - world.scheduler.now)
    this.after(world.saveTime() + stalled + world.lasting.diskDelay(name), done)
  }

  /** Saves that begin during this time wait for its end. */
  stall(duration: number): void {
    this.world.trace(`the disk of ${this.name} stalls`)
    this.world.history.count('stalled disks')
    this.#stalledUntil = this.world.scheduler.now + duration
  }

  setSpace(space: Space): void {
    if (this.isUp) this.space = space
  }

  /** Repairs its disk. */
  mend(): void {
    this.#stalledUntil = 0
    this.#onNextSave = null
    this.disk?.failNext(false)
    this.repair()
  }

  /** The next save fails: the process must stop, and `strike` says how. */
  failNextSave(injection: () => void): void {
    this.#onNextSave = injection
    this.disk?.failNext(true)
  }

  /** Its loop has ended with an error. If that is not the save that had to fail, the whole run fails. */
  failed(error: unknown): void {
    if (!this.isUp) return // it has ended meanwhile
    const injection = this.#onNextSave
    if (injection === null) return this.runs(Promise.reject(error))
    this.#onNextSave = null
    this.world.trace(`a save of ${this.name} fails: ${messageOf(error)}`)
    this.world.history.count('failed saves')
    injection()
  }

  /** A place at which the process may die or stop. It goes on with `next`: now, after its pause, or never. */
  point(label: string, next: () => void): void {
    const { incarnation } = this
    this.world.adversary.at(this, label)
    incarnation?.enter(next)
  }

  /** A place right after what the label names was done. */
  passed(label: string): void {
    this.world.adversary.after?.(this, label)
  }

  /** `done` hears the reply, or null if there is none in time. */
  call(to: NodeName, request: Request, timeout: number, done: (reply: Reply | null) => void): void {
    const { incarnation, name, world } = this
    const send = (envelope: Envelope<string>, arrive: () => boolean) => {
      const delay = world.lasting.linkDelay(name, to)
      if (delay === 0) world.network.send(envelope, arrive)
      else world.scheduler.after(delay, () => world.network.send(envelope, arrive))
    }
    let isOver = false
    const settle = (reply: Reply | null) => {
      if (!isOver) incarnation?.enter(() => done(reply))
      isOver = true
    }
    incarnation?.after(timeout, () => settle(null))
    const answer = (reply: Reply) => {
      const message = `${describe(reply)}${about(request)}`
      send({ from: to, to: name, message }, () => {
        settle(reply)
        return true
      })
    }
    if (world.lasting.drops(name, to)) return
    send({ from: name, to, message: describe(request) }, () => {
      const target = world.process(to)
      if (target.isUp) target.enter(() => target.handle(request, answer))
      else settle(null) // as a refused connection
      return target.isUp
    })
  }

  /** Records that a crash could take. */
  get unsynced(): number {
    return this.disk?.unsynced ?? 0
  }

  /** Damages what is on disk, while the process is down. */
  rot(random: Random): void {
    if (!this.disk?.rot(random)) return
    this.#isRotten = true
    this.world.history.count('damaged logs')
  }

  /** Undoes the damage on the disk. */
  repair(): void {
    if (this.#isRotten) this.disk?.repair()
    this.#isRotten = false
  }

  /** Somebody starts it on a copy of the disk of another process. */
  tryDiskOf(other: Process): void {
    if (other === this || other.disk === null || !other.isUp) return
    this.world.history.count('foreign disks refused')
    this.runs(other.disk.refuses(this.name))
  }

  backUp(): void {
    this.disk?.backUp()
  }

  /** While it is down: an older copy of its disk, or an empty one, is put in place. False: there is no copy. */
  restore(isEmpty = false): boolean {
    if (!(this.disk?.restore(isEmpty) ?? false)) return false
    this.world.trace(`${this.name} gets ${isEmpty ? 'an empty disk' : 'an older copy of its disk'}`)
    this.restoredAt = this.world.scheduler.now
    this.isIdle = isEmpty
    return true
  }

  /** The copy stays if others rely on it. Otherwise the disk that it replaced comes back. */
  endRestore(): void {
    if (this.disk?.isCopy !== true) return
    this.end()
    const { isTrusted } = this
    this.world.trace(`${this.name} ${isTrusted ? 'keeps the copy' : 'gets its own disk back'}`)
    if (!isTrusted) this.restoredAt = this.world.scheduler.now
    this.isIdle = false
    this.world.scheduler.after(0, () => {
      this.disk?.keepCopy(isTrusted)
      this.start()
    })
  }

  /** Whether others rely on what it has said since its disk was replaced by a copy. */
  protected get isTrusted(): boolean {
    return false
  }

  /** null: it has no disk. */
  protected abstract readonly disk: AnyDisk | null
  abstract handle(request: Request, reply: (reply: Reply) => void): void
  /** Begins from what is on disk. */
  protected abstract open(incarnation: ProcessIncarnation): Promise<void>
}

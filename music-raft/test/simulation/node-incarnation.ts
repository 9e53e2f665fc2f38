import { OlderCopy } from '../../../common/disk/storage-errors.ts'
import type { MemoryDisk } from '../../../common/record-log/test/memory-disk.ts'
import type { ProcessIncarnation } from '../../../lab/world/incarnation.ts'
import { openNode, type ReplicatedNode } from '../../shell/assembly.ts'
import type { Platform } from '../../shell/platform.ts'
import type { StateMachine } from '../../shell/state-machine.ts'
import { SimulatedDisk } from './disk.ts'
import { SimulatedNetwork } from './network.ts'
import type { NodeProcess } from './node-process.ts'
import type { Service } from './workload.ts'
import type { World } from './world.ts'

/** What runs on a node from one start to the next: the product's node on a simulated platform, watched by the checkers. */
export class NodeIncarnation {
  readonly world: World
  readonly node: NodeProcess
  readonly life: ProcessIncarnation
  readonly disk: SimulatedDisk
  readonly network = new SimulatedNetwork(this)
  readonly machine: StateMachine<unknown>
  /** Both are null while it reads its disk. */
  replicated: ReplicatedNode | null = null
  service: Service | null = null
  /** What the machine has answered to the entry that is being applied. null: it was not asked. */
  #applied: { readonly outcome: unknown } | null = null

  constructor(node: NodeProcess, life: ProcessIncarnation, disk: MemoryDisk) {
    this.node = node
    this.world = node.world
    this.life = life
    this.disk = new SimulatedDisk(disk, node, life)
    this.machine = node.world.workload.machine(life)
  }

  /** Recovers and serves, in virtual time. */
  begin(): void {
    this.#begin().catch((error: unknown) => this.fatal(error))
  }

  /** The process ends by its own decision. */
  fatal(error: unknown): void {
    if (!this.life.isOver) this.node.stops(error)
  }

  async #begin(): Promise<void> {
    const { node, world, life, machine } = this
    const { segmentBytes } = world.plan.disk
    const hex = () =>
      node.random
        .below(2 ** 24)
        .toString(16)
        .padStart(6, '0')
    const platform: Platform = {
      clock: life,
      random: node.random.next,
      uuid: () => `00000000-0000-4000-8000-${hex()}${hex()}`,
      disk: { directory: node.directory, fileSystem: this.disk, segmentBytes },
      network: this.network,
    }
    this.#watchMachine()
    const log = world.logger(node.id)
    const tracer = world.workload.tracer?.(node.id, life)
    const [{ settings }, { extension }] = [node, world.workload]
    const replicated = await openNode({ machine, platform, settings, log, tracer, extension })
    if (life.isOver) return
    const { nodeId } = replicated.disk.identity
    if (nodeId !== node.id) world.fail(`n${node.id} runs on the disk of another node`)
    // If the process that knows better has ended meanwhile, the disk is taken out again.
    if (node.damage === 'other' && !node.hasWitness) throw new OlderCopy()
    // It could read its disk, so the damage was in a part that nobody needs any more.
    if (node.damage === 'rotten') node.damage = null
    this.replicated = replicated
    this.#watchDisk(replicated)
    this.#watchCore(replicated)
    replicated.stopped.catch((error: unknown) => this.fatal(error))
    this.service = world.workload.start(replicated, machine, platform)
  }

  #watchMachine(): void {
    const { machine, node, life } = this
    const { apply, restore } = machine
    machine.apply = (entry) => {
      this.#applied = { outcome: apply.call(machine, entry) }
      return this.#applied.outcome
    }
    machine.restore = async (chunks) => {
      await restore.call(machine, chunks)
      if (!life.isOver) node.checks.restores(node.id)
    }
  }

  #watchCore(replicated: ReplicatedNode): void {
    const { machine, node, world, life } = this
    let wasReportedRemoved = false
    replicated.observe({
      event: (event) => {
        if (!life.isOver) world.observe(node, event, replicated.member.leadership.term)
      },
      applied: (entry) => {
        const applied = this.#applied
        this.#applied = null
        if (life.isOver) return
        const isFirst = node.checks.applies(node.id, entry, machine.stateHash())
        if (isFirst && applied) world.workload.applied?.(node.checks, entry, applied.outcome)
      },
      ticked: () => {
        const { isReportedRemoved } = replicated.member.membership
        if (isReportedRemoved && !wasReportedRemoved) world.count('removals learned by asking')
        wasReportedRemoved = isReportedRemoved
        const { lostWrite } = replicated.disk.identity
        if (lostWrite === undefined || node.holdsLostWrites) return
        world.fail(`False alarm: n${node.id} says that entry ${lostWrite.index} is lost`)
      },
    })
  }

  #watchDisk({ disk: { storage, found }, member }: ReplicatedNode): void {
    const { node, life } = this
    const { id, checks } = node
    checks.restarts(id, found, storage.snapshot.current)
    const save = storage.save.bind(storage)
    storage.save = async (saves) => {
      checks.saves(id, saves)
      if (node.damage === 'other') node.accepted()
      await save(saves)
      if (life.isOver) return
      checks.disk.confirms(id, saves)
      node.isBootstrapped = storage.clusterId !== '' && !member.raft.recovering
    }
  }
}

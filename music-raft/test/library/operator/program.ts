import assert from 'node:assert/strict'
import type { AnyMachine } from '../../../library/machine/machine.ts'
import { Warnings } from '../../../library/machine/warnings.ts'
import { Replica } from '../../../library/replica/replica.ts'
import { RunningNode } from '../../../library/running-node.ts'
import type { ReplicatedNode } from '../../../shell/assembly.ts'
import type { Platform } from '../../../shell/platform.ts'
import { NodeProcess } from '../../simulation/node-process.ts'
import type { Service } from '../../simulation/workload.ts'
import { type Bank, bankOf, type Version } from './bank.ts'

const TOO_OLD = /The log holds the command "fee"|unknown row: fees/

/** A user's program with a node of the bank, on a simulated machine. */
export class Program extends NodeProcess {
  version: Version = 1
  isBroken = false
  /** It runs this in place of the bank. */
  machine: AnyMachine | null = null
  /** Its next `close` is to take a snapshot. False again if that has succeeded. */
  owesSnapshot = false
  /** Its supervisor starts it again when it has ended. */
  isWanted = false
  /** `ready()` of this process has resolved. */
  wasReady = false
  /** What this process has logged about its machine. */
  errors: string[] = []
  /** Its backup file. */
  file: Buffer | null = null
  #library: RunningNode | null = null

  get isOpen(): boolean {
    return this.#library !== null
  }

  get library(): RunningNode {
    return this.#library ?? assert.fail(`n${this.id} does not run`)
  }

  get isReady(): boolean {
    return this.wasReady && this.library.status().ready
  }

  get bank(): Bank {
    return ((this.running?.machine ?? assert.fail()) as Replica).state as Bank
  }

  newReplica(): Replica {
    const warnings = new Warnings((text, level) => level === 'error' && this.errors.push(text))
    return new Replica(this.machine ?? bankOf(this.version, () => this.isBroken), warnings)
  }

  open(node: ReplicatedNode, replica: Replica, platform: Platform): Service {
    const writeBackup = async (_file: string, chunks: AsyncIterable<Uint8Array>): Promise<void> => {
      const parts: Uint8Array[] = []
      for await (const chunk of chunks) parts.push(chunk)
      this.file = Buffer.concat(parts)
    }
    const library = new RunningNode(
      node,
      replica,
      { ...platform, files: { writeBackup, checkBackup: async () => false } },
      async () => undefined,
    )
    this.#library = library
    library.ready().then(
      () => {
        if (this.#library === library) this.wasReady = true
      },
      () => undefined,
    )
    const stop = async (): Promise<void> => {
      await library.close({ snapshot: this.owesSnapshot })
      this.owesSnapshot = false
    }
    return { serve: () => assert.fail('it has no clients'), stop }
  }

  override start(): void {
    if (this.isWanted) super.start()
  }

  /** If the data are too new for this version, the operator does as the error says, and starts the newest. */
  override stops(error: unknown): void {
    if (this.version < 3 && TOO_OLD.test(String(error))) {
      this.world.count('old version refused')
      this.version = 3
      this.crash()
    } else super.stops(error)
  }

  protected override forget(): void {
    super.forget()
    this.#library = null
    this.wasReady = false
    this.errors = []
  }
}

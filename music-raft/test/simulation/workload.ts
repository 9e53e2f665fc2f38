import type { Clock } from '../../../common/clock.ts'
import type { Random } from '../../../lab/world/random.ts'
import type { RequestIdentity } from '../../queue/validate.ts'
import type { Entry } from '../../raft/messages.ts'
import type { Extension, ReplicatedNode } from '../../shell/assembly.ts'
import type { Platform } from '../../shell/platform.ts'
import type { WriteTracer } from '../../shell/requests/write-tracer.ts'
import type { NodeSettings } from '../../shell/settings.ts'
import type { StateMachine } from '../../shell/state-machine.ts'
import type { Model } from '../linearizability/history.ts'
import type { Checks } from './checkers/all.ts'
import type { ClientModel } from './plan.ts'

/** How an attempt ended. `refused`: it has no effect and never will have one. `unknown`: it may have one. */
export type Answer<Output = unknown> =
  | { readonly kind: 'done'; readonly output: Output }
  | { readonly kind: 'refused' }
  | { readonly kind: 'unknown' }

export interface Call<Input = unknown> {
  readonly input: Input
  readonly identity: RequestIdentity | null
  /** The first attempt has this index in the log, or a later one. 0: this is the first attempt. */
  readonly triedFrom: number
}

/** What a process puts between its clients and its node. */
export interface Service<Input = unknown, Output = unknown> {
  /** If it rejects, the run fails. An output is never null. */
  serve(call: Call<Input>, timeoutMs: number): Promise<Answer<Output>>
  /** SIGTERM. Never rejects. */
  stop(): Promise<void>
}

/** A state machine, and what its clients ask of it. The simulation runs any such workload. */
export interface Workload<
  Machine extends StateMachine<unknown> = StateMachine<unknown>,
  Input = unknown,
  Output = unknown,
> {
  /** Those that the plan does not choose. */
  readonly settings?: Partial<NodeSettings>
  readonly extension?: Extension
  /** Its shipped times, if they are not those of the music. The rules for half failures depend on them. */
  readonly timing?: Pick<NodeSettings, 'heartbeatTicks' | 'requestTimeoutMs'>
  /** A new one for each start of a process. */
  machine(clock: Clock): Machine
  /** A new one for each start of a process. */
  tracer?(id: number, clock: Clock): WriteTracer
  /** Starts `node`. */
  start(node: ReplicatedNode, machine: Machine, platform: Platform): Service<Input, Output>
  /** The next request of a client. */
  input(random: Random, clients: ClientModel, client: string): Input
  /** The read that clients repeat once all is repaired. */
  readonly read: Input
  /** The write that each client sends at the end. */
  probe(client: string): Input
  isRead(input: Input): boolean
  /** Clients may send request ids, and then repeat a write whose outcome is unknown. It needs `applied`. */
  readonly hasRequestIds: boolean
  /** Called once for each entry of the machine, in any order. */
  applied?(checks: Checks, entry: Entry, outcome: ReturnType<Machine['apply']>): void
  /** What must be deeply equal on all nodes at the end. */
  stateOf(machine: Machine): unknown
  /** For the linearizability checker. */
  readonly model: Model<unknown, Input, Output>
}

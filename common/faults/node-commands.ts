import { type ServiceError, status } from '@grpc/grpc-js'
import { CodedError, messageOf } from '../errors.ts'
import type { NamedAddress } from '../process/config.ts'
import type { Logger } from '../process/logger.ts'
import { createClient, hasStatus } from '../rpc/client.ts'
import { defaultFormatter } from '../rpc/logging.ts'
import { type FaultInjector, faultService, REPLY_GRACE_MS } from './fault-injector.ts'

export interface NodeCommandsOptions {
  /** This node. */
  readonly node: string
  /** The others. */
  readonly addresses: readonly NamedAddress[]
  readonly log: Logger
  /** null: the setting FAULTS is off, so no faults can be injected. */
  readonly faults: FaultInjector | null
  readonly config: {
    readonly CONTROL_URL?: string | undefined
    readonly CONTROL_SECRET?: string | undefined
    readonly CONTROL_START?: string | undefined
  }
  /** Turns the name of a node into the name that `npm start` and the node's certificate have for it. */
  readonly processName?: (node: string) => string
  /** Names that a cut may have besides those in `addresses`: of nodes that have left, or will join. */
  readonly possibleNames?: RegExp
}

/** Starting a node can take this long, because it may have to wait for its port. */
const START_TIMEOUT_MS = 90_000
const FAULT_TIMEOUT_MS = 5000

/**
 * The commands of the buttons on a page. This node forwards each command to the target node, which injects the fault
 * into itself. So it works the same with and without containers. A dead node is started by `npm start`. In a container,
 * the restart policy does that. A kill is left to `npm start` if that runs the node, because it remembers the kill.
 */
export class NodeCommands {
  readonly #options: NodeCommandsOptions

  constructor(options: NodeCommandsOptions) {
    this.#options = options
  }

  /** For `GET /about`: whether faults can be injected, and whether and with which command nodes can be started. */
  get about() {
    const { faults, config } = this.#options
    const start = config.CONTROL_START === undefined ? {} : { start_command: config.CONTROL_START }
    return { faults: faults !== null, control: config.CONTROL_URL !== undefined, ...start }
  }

  /**
   * `from`: the nodes to partition it from, comma-separated. Rejects with CodedError NO_ROUTE, UNKNOWN_NODE,
   * INVALID_ARGUMENT or NODE_NOT_MOVED.
   */
  async run(node: string, command: string, from: string): Promise<void> {
    const { faults, addresses, log, node: own, processName = (name) => name } = this.#options
    if (command === 'start') return this.#order(node, 'start', START_TIMEOUT_MS)
    if (faults === null) throw new CodedError('NO_ROUTE')
    const fault = { kind: command, nodes: command === 'cut' ? this.#nodesIn(from) : [] }
    const isSupervisedKill = command === 'kill' && this.about.control
    if (node === own && isSupervisedKill) {
      setTimeout(async () => {
        if (!(await this.#hasKilled(own))) faults.inject(fault)
      }, REPLY_GRACE_MS)
      return
    }
    if (node === own) return faults.inject(fault)
    const other = addresses.find(({ name }) => name === node)
    if (other === undefined) throw new CodedError('UNKNOWN_NODE')
    if (isSupervisedKill && (await this.#hasKilled(node))) return
    const client = createClient(faultService, other.address, {
      log,
      node: own,
      peer: node,
      onlyPeer: true,
      certificate: processName(node),
      formatter: defaultFormatter,
    })
    try {
      await client.unary('Cause', fault, { deadlineMs: FAULT_TIMEOUT_MS })
      if (command === 'kill') faults.killed(node)
    } catch (error) {
      if (hasStatus(error, status.UNIMPLEMENTED)) throw new CodedError('NO_ROUTE')
      // Only a node's own words are passed on. Those of grpc-js name addresses and errors of sockets.
      const isAnswer =
        (error as Partial<ServiceError>).metadata?.get('x-error-code')[0] !== undefined
      throw new CodedError('NODE_NOT_MOVED', isAnswer ? messageOf(error) : 'it does not answer')
    } finally {
      client.close()
    }
  }

  /** A name that is no node's would cut nothing, and still heal the earlier cut. */
  #nodesIn(from: string): string[] {
    const { node, addresses, possibleNames } = this.#options
    const known = [...new Set([node, ...addresses.map(({ name }) => name)])].sort()
    const names = from.match(/[^,\s]+/g) ?? []
    const wrong = names.find((name) => !known.includes(name) && !possibleNames?.test(name))
    if (wrong === undefined) return names
    const why = `from has ${JSON.stringify(wrong.slice(0, 64))}, and the nodes are ${known.join(', ')}`
    throw new CodedError('INVALID_ARGUMENT', why)
  }

  #hasKilled(node: string): Promise<boolean> {
    return this.#order(node, 'kill', FAULT_TIMEOUT_MS).then(
      () => true,
      () => false,
    )
  }

  /** Asks `npm start` to do it. */
  async #order(node: string, command: 'start' | 'kill', timeoutMs: number): Promise<void> {
    const { config, processName = (name) => name } = this.#options
    if (config.CONTROL_URL === undefined) throw new CodedError('NO_ROUTE')
    const url = new URL(
      `/nodes/${encodeURIComponent(processName(node))}/${command}`,
      config.CONTROL_URL,
    )
    const headers = { authorization: `Bearer ${config.CONTROL_SECRET}` }
    const signal = AbortSignal.timeout(timeoutMs)
    const answer = await fetch(url, { method: 'POST', headers, signal }).catch((error: unknown) => {
      throw new CodedError('NODE_NOT_MOVED', `npm start does not answer: ${messageOf(error)}`)
    })
    if (answer.ok) return
    const { error } = (await answer.json()) as { readonly error: string }
    throw new CodedError('NODE_NOT_MOVED', error)
  }
}

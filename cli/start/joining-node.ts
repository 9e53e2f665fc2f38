import { execFile } from 'node:child_process'
import { existsSync } from 'node:fs'
import { promisify } from 'node:util'
import { messageOf } from '../../common/errors.ts'
import type { StatusReply__Output } from '../../protos/types/admin/StatusReply.ts'
import type { CommandFormatter } from '../command-formatter.ts'
import { NodeProcess, type NodeProcessOptions } from '../processes/node-process.ts'

/** How to add a music node to its running cluster. */
export interface Joining {
  readonly id: number
  /** Where the other nodes reach it. */
  readonly address: string
  readonly folder: string
  /** The path of the command line of the queue, and all variables that it gets. */
  readonly client: string
  readonly env: NodeJS.ProcessEnv
}

interface Supervisor {
  readonly say: (line: string) => void
  readonly called: CommandFormatter
  /** Aborts when all nodes are being stopped. */
  readonly signal: AbortSignal
}

/** For each of the two steps of a join. `nodes start` waits for both. */
const STEP_TIMEOUT = '20s'
const CLIENT_TIMEOUT_MS = 60_000
/** How the commands begin that the client advises. */
const MEMBER_COMMAND = 'music-queue member'

/**
 * The sixth music node. Whoever starts it also adds it to the cluster, with the same command as under Compose. A new
 * `start` only launches it, so a node that was removed stays removed.
 */
export class JoiningNode extends NodeProcess {
  readonly #joining: Joining
  readonly #supervisor: Supervisor

  constructor(options: NodeProcessOptions, joining: Joining, supervisor: Supervisor) {
    super(options)
    this.#joining = joining
    this.#supervisor = supervisor
  }

  override get belongs(): boolean {
    return this.state !== 'dead' || existsSync(this.#joining.folder)
  }

  /** The first start waits until the node votes. Later ones do not, because there may be no leader without it. */
  override async start(): Promise<void> {
    const isNew = !this.belongs
    await super.start()
    if (this.state === 'dead') return
    const { say, signal } = this.#supervisor
    if (isNew) await this.#join()
    else this.#join().catch((error: unknown) => signal.aborted || say(messageOf(error)))
  }

  async #join(): Promise<void> {
    const { id, address } = this.#joining
    const { say, called } = this.#supervisor
    const words = (at: string) => ['member', 'add', String(id), at, '--voter']
    const add = (at: string) => this.#client(['--timeout', STEP_TIMEOUT, ...words(at)])
    try {
      const { members }: Pick<StatusReply__Output, 'members'> = JSON.parse(
        await this.#client(['--json', 'members']),
      )
      const stored = members.find((member) => member.id === id)
      if (stored?.voter) return
      if (stored === undefined || stored.address === address) await add(address)
      // The stored address may be another name for the right one. If it is not, the second refusal says what to do.
      else await add(stored.address).catch(() => add(address))
      say(`${this.name} has joined the cluster, and votes.`)
    } catch (error) {
      const { stderr = '' } = error as { readonly stderr?: string }
      const why = stderr.trim().split('\n').at(-1) || messageOf(error)
      throw new Error(
        why.includes(MEMBER_COMMAND)
          ? `${this.name} has not joined. ${why.replaceAll(MEMBER_COMMAND, () => called('client member'))}`
          : `${this.name} has not joined (${why}). To try again: ${called(`client ${words(address).join(' ')}`)}`,
      )
    }
  }

  async #client(words: readonly string[]): Promise<string> {
    const { client, env } = this.#joining
    const options = { env, signal: this.#supervisor.signal, timeout: CLIENT_TIMEOUT_MS }
    return (await promisify(execFile)(process.execPath, [client, ...words], options)).stdout
  }
}

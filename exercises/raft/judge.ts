import { shown } from '../simulation/io.ts'
import type { Cluster, Judge } from '../simulation/judge.ts'
import type { Node } from '../simulation/node.ts'
import type { Random } from '../simulation/random.ts'
import type { Request } from '../simulation/step.ts'
import {
  COMMITMENT,
  ELECTION_SAFETY,
  LEADER_COMPLETENESS,
  LOG_MATCHING,
  MAJORITY_VOTE,
  REPORTED_LOG,
  REPORTED_TERM,
  STATE_MACHINE_SAFETY,
} from './rules.ts'
import { checkedState, describeState, nameOf, type State } from './state.ts'

const NOT_STARTED: State = { role: 'follower', term: 0, log: [] }

interface Committed {
  readonly command: unknown
  /** The node that applied it first. */
  readonly by: string
  /** The term of that node then. The entry was committed in this term or before. */
  readonly inTerm: number
}

interface SeenEntry {
  readonly command: unknown
  readonly previousTerm: number
  readonly by: string
}

/** Checks the safety of Raft. It sees only `state()`, the calls of `io.apply`, and whether a node has received anything. */
export class RaftJudge implements Judge {
  turningPoint: string | null = null
  /** Whether `state()` has ever answered another role than follower. */
  hasSeenElection = false
  readonly hasLog: boolean
  readonly committed: Committed[] = []
  readonly lastApplied = new Map<string, number>()
  readonly #cluster: Cluster
  readonly #states = new Map<string, State>()
  readonly #leaderOfTerm = new Map<number, string>()
  /** Every entry that any log has ever had: by its place in the log, and then by its term. */
  readonly #seen: Map<number, SeenEntry>[] = []
  /** Null is the no-op, which needs no client. */
  readonly #commands = new Set<unknown>([null])

  /** Without `hasLog`, it looks neither at logs nor at what is applied. */
  constructor(cluster: Cluster, { hasLog = true } = {}) {
    this.#cluster = cluster
    this.hasLog = hasLog
  }

  stateOf(id: string): State {
    return this.#states.get(id) ?? NOT_STARTED
  }

  start(node: Node): object {
    this.lastApplied.set(node.id, 0)
    return { apply: (index: unknown, command: unknown) => this.#apply(node, index, command) }
  }

  nextRequest(among: readonly string[], random: Random) {
    const node = random.any(among.filter((id) => this.#leads(id)))
    return node === undefined ? null : { node, request: this.newRequest() }
  }

  newRequest(): Request {
    let number = this.#commands.size
    // Shrinking leaves gaps in the numbers.
    while (this.#commands.has(`c${number}`)) number += 1
    return { name: `c${number}`, refuser: null }
  }

  ask(node: Node, { name }: Request): void {
    this.#commands.add(name)
    if (this.#leads(node.id)) node.handlers?.onCommand(name)
  }

  leaderAmong(ids: readonly string[]): string | undefined {
    return ids.find((id) => this.#leads(id))
  }

  describe({ id }: Node): string {
    return describeState(this.stateOf(id), this.hasLog)
  }

  inspect({ id, handlers }: Node): void {
    const state = checkedState(handlers?.state(), this.hasLog)
    this.#states.set(id, state)
    this.hasSeenElection ||= state.role !== 'follower'
    if (state.role === 'leader') this.#checkElection(id, state)
    this.#checkLogMatching(id, state)
    this.#checkCommitted(id, state)
  }

  #leads(id: string): boolean {
    return this.stateOf(id).role === 'leader'
  }

  #checkElection(id: string, { term }: State): void {
    const first = this.#leaderOfTerm.get(term)
    if (!this.#cluster.node(id).hasReceived) {
      const text = `${id} is leader of term ${term}, but it has never received a message.`
      this.#cluster.fail(MAJORITY_VOTE, text)
    } else if (first === undefined) {
      this.#leaderOfTerm.set(term, id)
      this.turningPoint = id
    } else if (first !== id && term === 0) {
      this.#cluster.fail(
        REPORTED_TERM,
        `state() has answered leader in term 0 on both ${first} and ${id}.`,
      )
    } else if (first !== id) {
      const text = `${first} and ${id} have both become leader of term ${term}.`
      this.#cluster.fail(ELECTION_SAFETY, text)
    }
  }

  /** By induction, it is enough to compare each entry and the term of the one before it. */
  #checkLogMatching(id: string, { log }: State): void {
    let previousTerm = 0
    log.forEach(({ term, command }, at) => {
      this.#seen[at] ??= new Map()
      const seen = this.#seen[at].get(term)
      if (seen === undefined) this.#seen[at].set(term, { command, previousTerm, by: id })
      else if (seen.command !== command || seen.previousTerm !== previousTerm) {
        const text = `${id} has an entry of term ${term} at index ${at + 1}, as ${seen.by} had, but the logs differ up to there.`
        this.#cluster.fail(LOG_MATCHING, text)
      }
      previousTerm = term
    })
  }

  #checkCommitted(id: string, { role, term, log }: State): void {
    const size = this.#cluster.ids.length
    this.committed.forEach(({ command, by, inTerm }, at) => {
      let copies = 0
      for (const state of this.#states.values()) if (state.log[at]?.command === command) copies += 1
      if (copies === 0 && !this.#wasInAnyLog(command, at)) {
        const text = `${by} has applied ${command} at index ${at + 1}, but its state() answers ${describeState(this.stateOf(by))}.`
        this.#cluster.fail(REPORTED_LOG, text)
      } else if (role === 'leader' && term >= inTerm && log[at]?.command !== command) {
        const text = `${id} leads term ${term} without ${command} at index ${at + 1}, which ${by} has applied.`
        this.#cluster.fail(LEADER_COMPLETENESS, text)
      } else if (copies <= size / 2) {
        const text = `${by} has applied ${command} at index ${at + 1}, but it is in only ${copies} of ${size} logs.`
        this.#cluster.fail(COMMITMENT, text)
      }
    })
  }

  #wasInAnyLog(command: unknown, at: number): boolean {
    return [...(this.#seen[at]?.values() ?? [])].some((seen) => seen.command === command)
  }

  #apply({ id, handlers }: Node, index: unknown, command: unknown): void {
    if (!this.#cluster.effect(`apply(${index}, ${nameOf(command)})`) || !this.hasLog) return
    const fail = (reason: string) => {
      const text = `${id} applies ${nameOf(command)} at index ${shown(index)}, but ${reason}.`
      this.#cluster.fail(STATE_MACHINE_SAFETY, text)
    }
    const next = (this.lastApplied.get(id) ?? 0) + 1
    this.lastApplied.set(id, next)
    if (index !== next) return fail(`its state machine needs index ${next} next`)
    if (!this.#commands.has(command))
      return fail('no client has asked for that, and a no-op is null')
    const known = this.committed[next - 1]
    if (known === undefined) {
      // While the file is run from the top, its term cannot be asked for.
      const inTerm =
        handlers === null ? Number.POSITIVE_INFINITY : checkedState(handlers.state(), true).term
      this.committed.push({ command, by: id, inTerm })
      this.turningPoint = id
    } else if (known.command !== command) fail(`${known.by} has applied ${known.command} there`)
  }
}

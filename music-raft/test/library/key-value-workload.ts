import assert from 'node:assert/strict'
import { extension } from '../../library/checks/extension.ts'
import { RaftError } from '../../library/index.ts'
import type { AnyMachine } from '../../library/machine/machine.ts'
import { Replica } from '../../library/replica/replica.ts'
import { RunningNode } from '../../library/running-node.ts'
import { FEATURES, settingsOf } from '../../library/settings.ts'
import type { KeyValue } from '../../library/test/example.ts'
import type { Entry } from '../../raft/messages.ts'
import type { Model } from '../linearizability/history.ts'
import type { Answer, Workload } from '../simulation/workload.ts'

type Input =
  | { readonly name: 'get' | 'delete'; readonly key: string }
  | { readonly name: 'put'; readonly key: string; readonly value: string }
  | { readonly name: 'add'; readonly key: string; readonly amount: number }

/** What a call returned, as text. */
type Output = string
type Values = Readonly<Record<string, string | number | undefined>>

const PAUSE_CHANCE = 0.02
const MAX_PAUSE_MS = 3000
const THREW = 'threw'
const KEYS = ['a', 'b'] as const

/** The store as its users expect it, written without the example. */
const model: Model<Values, Input, Output> = {
  initial: {},
  step(values, input, output) {
    const [value, result] = effectOf(values[input.key], input)
    if (output !== null && output !== String(result)) return null
    return value === values[input.key] ? values : { ...values, [input.key]: value }
  },
  key: (values) => JSON.stringify(KEYS.map((key) => values[key])),
  changes: ({ name }, output) => name !== 'get' && output !== THREW && output !== 'false',
}

function effectOf(before: Values[string], input: Input): [value: Values[string], result: unknown] {
  if (input.name === 'put') return [input.value, undefined]
  if (input.name !== 'add') {
    return input.name === 'get' ? [before, before] : [undefined, before !== undefined]
  }
  if (typeof before === 'string') return [before, THREW]
  return [(before ?? 0) + input.amount, (before ?? 0) + input.amount]
}

/**
 * Fails its node if a write runs twice, or runs although it was refused. The history alone would not always show that:
 * a write with an unknown outcome could explain the sum as well.
 */
class CheckedReplica extends Replica {
  readonly #problems: string[]

  /** `refused`: the serial numbers of the writes that failed with NO_EFFECT, on any node. */
  constructor(machine: KeyValue, refused: ReadonlySet<number>) {
    const problems: string[] = []
    const executed = new Set<number>()
    const commands = Object.entries(machine.commands).map(([name, command]) => [
      name,
      (values: never, input: { serial: number }) => {
        if (executed.has(input.serial)) problems.push(`write ${input.serial} runs twice`)
        if (refused.has(input.serial)) problems.push(`write ${input.serial} runs, but was refused`)
        executed.add(input.serial)
        return command(values, input as never)
      },
    ])
    super({ ...(machine as unknown as AnyMachine), commands: Object.fromEntries(commands) })
    this.#problems = problems
  }

  override apply(entry: Entry): ReturnType<Replica['apply']> {
    const outcome = super.apply(entry)
    assert(this.#problems.length === 0, this.#problems.join())
    return outcome
  }
}

/** The machine of examples/key-value, called through the library. Each run needs a workload of its own. */
export function keyValueWorkload(
  machine: KeyValue,
  pauseChance = PAUSE_CHANCE,
): Workload<Replica, Input, Output> {
  const refused = new Set<number>()
  let writes = 0
  const call = async (running: RunningNode, { name, ...input }: Input): Promise<unknown> => {
    if (name === 'get')
      return running.read((values) => (values as Map<string, unknown>).get(input.key))
    const serial = writes++
    return running.write(name, { ...input, serial }).catch((error: RaftError) => {
      if (error.code === 'NO_EFFECT') refused.add(serial)
      throw error
    })
  }
  const { heartbeatTicks, requestTimeoutMs } = settingsOf(1, [], false)
  return {
    settings: FEATURES,
    extension,
    timing: { heartbeatTicks, requestTimeoutMs },
    machine: () => new CheckedReplica(machine, refused),
    start(node, replica, platform) {
      const running = new RunningNode(node, replica, platform, () => Promise.resolve())
      return {
        serve: ({ input }) => {
          // A state of two keys is saved at once, so this stands for the pause of a large one.
          const resume = platform.random() < pauseChance ? node.member.loop?.pause() : undefined
          if (resume !== undefined) platform.clock.after(platform.random() * MAX_PAUSE_MS, resume)
          return call(running, input).then(
            (value) => ({ kind: 'done', output: String(value) }),
            answerOf,
          )
        },
        stop: () => running.close(),
      }
    },
    // There are few different writes, because the checker must try every choice of those with an unknown outcome.
    input(random, { reads }) {
      const key = random.pick(KEYS)
      if (random.chance(reads)) return { name: 'get', key }
      if (key === 'b' || random.chance(0.6)) return { name: 'add', key, amount: 1 }
      return random.chance(0.7) ? { name: 'delete', key } : { name: 'put', key, value: 'text' }
    },
    read: { name: 'get', key: 'a' },
    probe: () => ({ name: 'add', key: 'a', amount: 1 }),
    isRead: ({ name }) => name === 'get',
    hasRequestIds: false,
    stateOf: (replica) => Buffer.concat([...replica.snapshot()]).toString(),
    model: model as Model<unknown, Input, Output>,
  }
}

function answerOf(error: unknown): Answer<Output> {
  if (!(error instanceof RaftError)) throw error
  if (error.code === 'COMMAND_THREW') return { kind: 'done', output: THREW }
  return { kind: error.code === 'NO_EFFECT' ? 'refused' : 'unknown' }
}

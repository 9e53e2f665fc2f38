// A program that follows the manual of the newest release. This build must compile it, with declarations.
import {
  type CloseOptions,
  type Commands,
  checkMachine,
  defineMachine,
  type FirstOf,
  type InputOf,
  type Inputs,
  type Machine,
  type NodeOf,
  openRaft,
  RaftError,
  type RaftNode,
  type RaftOptions,
  type RaftStatus,
  type ReadOptions,
  type Recovered,
  type RecoverOptions,
  recoverBackup,
  restoreBackup,
} from 'votelab/raft'

type Input<F> = F extends (state: never, ...input: infer I) => unknown ? First<I> : never
type First<List extends unknown[]> = List extends []
  ? []
  : List extends [infer One, ...unknown[]]
    ? [input: One]
    : [input?: List[0]]

const machine = defineMachine({
  name: 'bank',
  initial: () => new Map<string, number>(),
  commands: {
    deposit(accounts, { name, amount }: { name: string; amount: number }) {
      accounts.set(name, (accounts.get(name) ?? 0) + amount)
      return amount
    },
    clear: (accounts) => accounts.clear(),
    sort: (_accounts, order: 'up' | 'down' = 'up') => order,
    lease: (_accounts, name: string, ms = 1000) => `${name} ${ms}`,
  },
  save: (accounts) => accounts.entries(),
  load: (rows) => new Map(rows),
})
type State = Map<string, number>
type C = typeof machine.commands
type AnyCommands<S> = Readonly<Record<string, (state: S, input: never) => unknown>>

const options: RaftOptions<typeof machine> = {
  id: 1,
  peers: { 1: '127.0.0.1:7001' },
  dataDir: 'data',
  machine,
  join: true,
}
await restoreBackup('backup', options)
const node: RaftNode<State, C> = await openRaft(options)
export const status: RaftStatus = node.status()
export const error: RaftError = new RaftError('NO_EFFECT', 'text', { cause: 1 })
export const general: Machine<State, C, [string, number]> = machine

export const amount: number = await node.write('deposit', { name: 'a', amount: 1 })
await node.write('clear')
await node.write('sort')
await node.write('sort', 'down')
await node.write('lease', 'a')
// @ts-expect-error: there is no such command
await node.write('withdraw')
// @ts-expect-error: the input is missing
await node.write('deposit')
// @ts-expect-error: the input has no such field
await node.write('deposit', { name: 'a', amount: 1, fee: 1 })
// @ts-expect-error: the command takes no input
await node.write('clear', 1)
// @ts-expect-error: that is no option
await node.backup('backup', true)
checkMachine(machine, [['deposit', { name: 'a', amount: 1 }], ['clear'], ['sort', 'up']])
// @ts-expect-error: the input is missing
checkMachine(machine, [['deposit']])
// @ts-expect-error: the amount is a number
checkMachine(machine, [['deposit', { name: 'a', amount: '1' }]])

export function write<K extends keyof C & string>(
  name: K,
  ...input: Input<C[K]>
): Promise<ReturnType<C[K]>> {
  return node.write(name, ...input)
}

export function writeTo<S, D extends AnyCommands<S>, K extends keyof D & string>(
  to: RaftNode<S, D>,
  name: K,
  ...input: Input<D[K]>
): Promise<ReturnType<D[K]>> {
  return to.write(name, ...input)
}

export function check<S, D extends AnyCommands<S>, Row>(
  checked: Machine<S, D, Row>,
  steps: { [K in keyof D]: readonly [K, ...Input<D[K]>] }[keyof D][],
): void {
  checkMachine(checked, steps)
}

export const asMethod: typeof node.write = write
export const asHelper: typeof write = node.write
export const viaHelper: typeof node.write = (name, ...input) => write(name, ...input)
export const forward = (...all: Parameters<typeof node.write<'deposit'>>) => node.write(...all)
export const forwardAny = <K extends keyof C>(...all: Parameters<typeof node.write<K>>) =>
  node.write(...all)
export const deposit = (...all: Parameters<typeof node.write<'deposit'>>) => all[1].amount

// @ts-expect-error: the second input would not reach the command
await node.write('lease', 'a', 5)
// @ts-expect-error: the same
checkMachine(machine, [['lease', 'a', 5]])
// @ts-expect-error: there is no such option
await node.read((state) => state.size, { stael: true })

const stale: ReadOptions = { stale: true }
export const size: number = await node.read((state) => state.size, stale)
export const isFinal: boolean = error.final
export const ends: (() => void)[] = [
  node.onChange(() => 1),
  node.onStatus(({ notReadyBecause }) => notReadyBecause?.length),
]

export const wrapper: NodeOf<typeof machine> = {
  ...node,
  write: (name, ...input) => node.write(name, ...input),
  read: (query, given) => node.read(query, { ...given, stale: given?.stale ?? true }),
  backup: (file: string, given: ReadOptions | undefined) => node.backup(file, given),
}

export const commands = {
  push: (items, item: string) => items.push(item),
} satisfies Commands<string[]>
export const pushed: InputOf<typeof commands.push> = ['a']
export const first: FirstOf<[string, number]> = ['a']
export const known: Inputs<[string]>['known'] = ['a']

// The declarations must be able to name the types that are inferred here.
export const list = defineMachine({
  name: 'list',
  initial: (): string[] => [],
  commands: { ...commands, pop: (items) => items.pop() },
  save: (items) => items,
  load: (rows) => rows,
})
export const other = await openRaft({ ...options, machine: list })
export const methods = [other.read.bind(other), other.write.bind(other), other.backup.bind(other)]
export const members = { ...other }
export const library = {
  checkMachine,
  defineMachine,
  openRaft,
  recoverBackup,
  restoreBackup,
  RaftError,
}
export const bound = [
  checkMachine.bind(null),
  openRaft.bind(null),
  recoverBackup.bind(null),
  restoreBackup.bind(null),
] as const
export const inputsOf = <Name extends 'push' | 'pop'>(
  ...all: Parameters<typeof other.write<Name>>
) => all
export const optionsOf = (...[, given]: Parameters<typeof other.read>) => given

const withSnapshot: CloseOptions = { snapshot: true }
await other.close(withSnapshot)
// @ts-expect-error: there is no such option
await node.close({ snapshto: true })

const stopped: RecoverOptions<typeof machine> = { dataDirs: ['data/1', 'data/2'], machine }
const recovered: Recovered = await recoverBackup('backup', stopped)
export const origin: string[] = [recovered.dataDir, recovered.startedFrom]
export const counts: number[] = [recovered.rows, ...recovered.missingMembers]
export const again = await recoverBackup('backup', {
  dataDirs: ['data/1'],
  machine: list,
  startFrom: 'copy',
  acceptNewResults: true,
})
// @ts-expect-error: there is no such option
await recoverBackup('backup', { ...stopped, startAt: 'copy' })

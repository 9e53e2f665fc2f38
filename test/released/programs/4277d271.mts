// A program that compiles against release 4277d271. Never edit it: every later build must compile it too.
import {
  checkMachine,
  defineMachine,
  type Machine,
  openRaft,
  RaftError,
  type RaftNode,
  type RaftOptions,
  type RaftStatus,
  restoreBackup,
} from 'votelab/raft'

type Input<F> = F extends (state: never, ...input: infer I) => unknown ? I : never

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

await Promise.all(['a', 'b'].map(node.backup, node))
export const sizes: number[] = await Promise.all(
  [(state: State) => state.size].map(node.read, node),
)

// With the change that UPGRADING.md gives.
export const wrapper: Omit<RaftNode<State, C>, 'onChange' | 'onStatus'> = {
  ready: () => node.ready(),
  write: (name, ...input) => node.write(name, ...input),
  read: (query) => node.read(query),
  status: () => node.status(),
  addMember: (id, address) => node.addMember(id, address),
  removeMember: (id) => node.removeMember(id),
  backup: (file) => node.backup(file),
  close: () => node.close(),
  stopped: node.stopped,
}

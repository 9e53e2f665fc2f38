// What programs of the releases export. Never edit it: every later build must compile it too, with declarations.
import { checkMachine, defineMachine, openRaft, RaftError, restoreBackup } from 'votelab/raft'

export const machine = defineMachine({
  name: 'list',
  initial: (): string[] => [],
  commands: { push: (items, item: string) => items.push(item), pop: (items) => items.pop() },
  save: (items) => items,
  load: (rows) => rows,
})
export const node = await openRaft({ id: 1, peers: { 1: '127.0.0.1:7001' }, dataDir: 'd', machine })

export const read = node.read.bind(node)
export const write = node.write.bind(node)
export const backup = node.backup.bind(node)
export const members = { ...node }
export const status = node.status()
export const library = { checkMachine, defineMachine, openRaft, restoreBackup, RaftError }
export const bound = [
  checkMachine.bind(null),
  openRaft.bind(null),
  restoreBackup.bind(null),
] as const
export const inputsOf = <Name extends 'push' | 'pop'>(
  ...all: Parameters<typeof node.write<Name>>
) => all
export const optionsOf = (...[, options]: Parameters<typeof node.read>) => options
export const backups = ['a', 'b'].map(node.backup, node)

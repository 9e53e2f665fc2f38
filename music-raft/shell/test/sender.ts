import { entryKinds } from '../entry-kinds.ts'
import { UNNAMED_MACHINE } from '../state-machine.ts'

/** What a node with ListMachine says about its state machine. */
export const listNode = { machine: UNNAMED_MACHINE, logVersion: 1, kinds: entryKinds({ ADD: 1 }) }

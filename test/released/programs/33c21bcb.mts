// The types that release 33c21bcb began to export. Never edit it: every later build must compile it too.
import type { Commands, FirstOf, InputOf, Inputs, OptionsOrIndex } from 'votelab/raft'

export const commands = {
  push: (items, item: string) => items.push(item),
} satisfies Commands<string[]>
export const input: InputOf<typeof commands.push> = ['a']
export const first: FirstOf<[string, number]> = ['a']
export const known: Inputs<[string]>['known'] = ['a']
export const options: OptionsOrIndex = {}

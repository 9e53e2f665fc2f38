import { type AnyMachine, defineMachine } from '../../../library/machine/machine.ts'

/** The serial numbers of the writes. */
export interface Bank {
  readonly transfers: number[]
  readonly fees: number[]
}

/** The safe way of the manual: version 1 has no fees, 2 loads and saves their rows, and 3 has their command. */
export type Version = 1 | 2 | 3

/** `isBroken`: while it says so, a transfer is booked with the wrong sign. */
export function bankOf(version: Version, isBroken = (): boolean => false): AnyMachine {
  const transfer = ({ transfers }: Bank, serial: number): number | undefined => {
    transfers.push(isBroken() ? -serial : serial)
    return transfers.at(-1)
  }
  const fee = ({ fees }: Bank, serial: number): number => fees.push(serial)
  const kinds = version === 1 ? (['transfers'] as const) : (['transfers', 'fees'] as const)
  return defineMachine({
    name: 'bank',
    initial: (): Bank => ({ transfers: [], fees: [] }),
    commands: { transfer, ...(version === 3 && { fee }) },
    save: (bank) => kinds.flatMap((kind) => bank[kind].map((serial) => ({ kind, serial }))),
    load(rows) {
      const bank: Bank = { transfers: [], fees: [] }
      for (const { kind, serial } of rows) {
        if (!kinds.some((known) => known === kind)) throw new Error(`unknown row: ${kind}`)
        bank[kind].push(serial)
      }
      return bank
    },
  }) as unknown as AnyMachine
}

export function serialsOf({ transfers, fees }: Bank): number[] {
  return [...transfers, ...fees]
}

import type { Entry } from '../../raft/messages.ts'
import { encodeEntry } from '../entry-codec.ts'
import { type StateMachine, UNNAMED_MACHINE } from '../state-machine.ts'

/** A state machine that keeps a list of the added ids. The outcome is the length of the list. */
export class ListMachine implements StateMachine<number> {
  readonly name: string = UNNAMED_MACHINE
  readonly kinds = { ADD: 1 }
  list: string[] = []

  check(): void {}

  apply({ command, data }: Entry): number {
    if (command === 'ADD') this.list.push(Buffer.from(data).toString())
    return this.list.length
  }

  respond(length: number): Uint8Array {
    return Buffer.from(String(length))
  }

  stateHash(): string {
    return String(this.list.length)
  }

  *snapshot(): Iterable<Uint8Array> {
    yield Buffer.from(JSON.stringify(this.list))
  }

  async restore(chunks: AsyncIterable<Uint8Array>): Promise<void> {
    const all: Uint8Array[] = []
    for await (const piece of chunks) all.push(piece)
    this.list = JSON.parse(Buffer.concat(all).toString()) as string[]
  }
}

export function add(index: number, term: number, text: string): Entry {
  const given = { index, term, command: 'ADD', data: Buffer.from(text) }
  return { ...given, encoded: encodeEntry(given) }
}

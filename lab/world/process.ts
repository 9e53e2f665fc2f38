/** The name of a node, for example `n1`. */
export type Name = string

/** A message with its sender and its receiver. */
export interface Envelope<Message> {
  readonly from: Name
  readonly to: Name
  readonly message: Message
}

/** The types of a protocol: its messages, the requests of clients, its events, and the state that a process shows. */
export interface Types {
  readonly message: unknown
  readonly request: unknown
  readonly event: unknown
  readonly view: unknown
}

/** What a process can use of the simulated world. All of it stops working when the process crashes. */
export interface Host<T extends Types> {
  /** The time in milliseconds since the run began. */
  now(): number
  /** A random number, at least 0 and less than 1. */
  random(): number
  after(delay: number, run: () => void): void
  send(to: Name, message: T['message']): void
  /** Reports an event that the page may show. */
  emit(event: T['event']): void
}

/** When a process has ended. It cannot record that itself. All times are milliseconds since 1970. */
export interface Stop {
  /** The last input of the process. */
  readonly earliest: number
  /** The first proof that it had ended. */
  readonly latest: number
  /** Where the replay shows it: just before another node first missed it, or else at `earliest`. */
  readonly at: number
}

/** One turn of a recorded process. */
export interface ReplayTurn {
  /** `full`: it went on, but had no room to record more. `cut`: it recorded more than the lab can load. */
  readonly kind: 'start' | 'turn' | 'end' | 'full' | 'cut'
  /** Milliseconds since 1970, by the clock of its machine. */
  readonly at: number
  /** The messages that it received, each under the key that `Protocol.messageKey` gives it. */
  readonly received: readonly { readonly name: string; readonly from: Name }[]
  /** Only for `end`. */
  readonly stop?: Stop
}

/** The replay of a recorded process, turn by turn. */
export interface Replay {
  /** Null if nothing more is known. */
  readonly next: ReplayTurn | null
  /** Replays the next turn. Returns how it diverges from the recording, or null. */
  step(): string | null
}

/** A core with its disk. The disk survives a crash. */
export interface Process<T extends Types> {
  /** Only for a process that was recorded. */
  readonly replay?: Replay
  /** Ends the replay: the process continues in the simulated world, with its pending effects. */
  goLive?(): void
  /** Starts the process with what is on the disk. */
  start(host: Host<T>): void
  /** The process crashes. Everything that is not durable is lost. */
  die(): void
  /** Replaces the disk by an empty one. This may be called only while the process is not running. */
  wipe(): void
  receive(from: Name, message: T['message']): void
  /** A client sends a request. */
  ask(request: T['request']): void
  /** The present state. Returns the same object if nothing has changed. */
  view(): T['view']
}

/** Reports an invariant violation. */
export type ReportViolation = (invariant: string, what: string) => void

/** Makes the nodes of a run, and reports invariant violations. */
export interface Protocol<T extends Types> {
  processes(fail: ReportViolation): ReadonlyMap<Name, Process<T>>
  /** Only for recorded processes: a key for the message that its sender and its receiver both derive. */
  messageKey?(envelope: Envelope<T['message']>): string
}

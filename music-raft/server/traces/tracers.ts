import { TraceStore, type TraceStoreOptions } from '../../../common/traces/store.ts'
import type { RaftTraceBody } from '../../diagram/events.ts'
import type { Observer } from '../../shell/observer.ts'
import { CallTracer } from './calls.ts'
import { ElectionTracer } from './elections.ts'
import { EntryTracer } from './entries.ts'

/** Keeps the events of a node's latest elections and writes, whether or not anybody watches. */
export class Tracers {
  readonly store: TraceStore<RaftTraceBody>
  readonly calls: CallTracer
  readonly observers: readonly Observer[]

  constructor(options: TraceStoreOptions) {
    this.store = new TraceStore(options)
    const entries = new EntryTracer(this.store)
    this.calls = new CallTracer(this.store, entries)
    this.observers = [new ElectionTracer(this.store), entries]
  }
}

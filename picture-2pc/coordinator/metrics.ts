import { Counter, Gauge, Histogram, Registry } from 'prom-client'
import { registerCertificateExpiry, registerProcessMetrics } from '../../common/process/metrics.ts'
import type { StatusResponse__Output } from '../../protos/types/StatusResponse.ts'
import type { CoordinatorEvent } from '../protocol/coordinator-io.ts'

/** Numbers that are read each time when somebody asks for the metrics. */
export interface Gauges {
  open(): number
  committing(): number
  forcedWrites(): number
  connected(): readonly (readonly [string, boolean])[]
  tooSlow(): readonly string[]
  isDiskStalled(): boolean
  /** How much of the own disk is free, from 0 to 1. Null: the disk does not say. */
  freeRatio(): Promise<number | null>
  /** The status of each participant that answers. */
  participants(): Promise<readonly (readonly [string, StatusResponse__Output])[]>
}

/** The metrics that `GET /metrics` returns. */
export class Metrics {
  readonly #registry = new Registry()
  readonly #decided = labelled(
    this.#counter('transactions_total', 'Transactions decided.', ['decision']),
  )
  readonly #votes = labelled(this.#counter('votes_total', 'Votes counted.', ['node', 'vote']))
  readonly #failures = labelled(
    this.#counter(
      'decision_delivery_failures_total',
      'Decisions that were not acknowledged and are sent again.',
      ['node'],
    ),
  )
  readonly #requests = labelled(
    new Histogram({
      name: 'picture_http_request_seconds',
      help: 'Time from request to answer.',
      labelNames: ['method', 'route', 'status'],
      buckets: [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10],
      registers: [this.#registry],
    }),
  )

  readonly #free = this.#labelledGauge(
    'disk_free_ratio',
    'How much of the disk with the data is free, from 0 to 1.',
  )
  readonly #inDoubt = this.#labelledGauge(
    'picture_in_doubt_seconds',
    'How long a participant has been in doubt about the oldest of its transactions.',
  )
  readonly #stalled = this.#labelledGauge(
    'disk_stalled',
    'Whether the disk with the data has stopped finishing its work.',
  )
  readonly #tooSlow = this.#labelledGauge(
    'picture_participant_too_slow',
    'Whether a participant is connected, but too slow to vote in time.',
  )
  readonly #node: string
  readonly #gauges: Gauges
  #measured: Promise<void> | null = null

  constructor(node: string, gauges: Gauges) {
    this.#node = node
    this.#gauges = gauges
    registerCertificateExpiry(this.#registry)
    this.#gauge('transactions_open', 'Transactions whose clients wait.', () => gauges.open())
    this.#gauge('transactions_committing', 'Commits that are not acknowledged by all yet.', () =>
      gauges.committing(),
    )
    this.#gauge('forced_writes', 'Forced writes of the decision log.', () => gauges.forcedWrites())
    const connected = new Gauge({
      name: 'picture_participant_connected',
      help: 'Whether the channel to a participant is connected.',
      labelNames: ['node'],
      registers: [this.#registry],
      collect: () => {
        for (const [node, is] of gauges.connected()) connected.set({ node }, is ? 1 : 0)
      },
    })
  }

  get contentType(): string {
    return this.#registry.contentType
  }

  /** The metrics as text. Those of the participants are included, because participants have no HTTP port. */
  async text(): Promise<string> {
    this.#measured ??= registerProcessMetrics(this.#registry)
    await this.#measured
    const [participants, free] = await Promise.all([
      this.#gauges.participants(),
      this.#gauges.freeRatio(),
    ])
    this.#free.reset()
    this.#inDoubt.reset()
    if (free !== null) this.#free.set({ node: this.#node }, free)
    this.#stalled.set({ node: this.#node }, Number(this.#gauges.isDiskStalled()))
    const tooSlow = this.#gauges.tooSlow()
    for (const [node] of this.#gauges.connected()) {
      this.#tooSlow.set({ node }, Number(tooSlow.includes(node)))
    }
    for (const [node, { diskFreeRatio, inDoubt }] of participants) {
      const [oldest] = inDoubt
      const since = oldest === undefined ? 0 : Math.max(0, Date.now() - oldest.preparedAt)
      this.#free.set({ node }, diskFreeRatio)
      this.#inDoubt.set({ node }, since / 1000)
    }
    return this.#registry.metrics()
  }

  observe(event: CoordinatorEvent): void {
    if (event.kind === 'decided') this.#decided(event.decision).inc()
    else if (event.kind === 'voted') this.#votes(event.from, event.vote.vote).inc()
    else if (event.kind === 'deliveryFailed') this.#failures(event.from).inc()
  }

  readonly countRequest = (method: string, route: string, status: number, seconds: number): void =>
    this.#requests(method, route, String(status)).observe(seconds)

  #counter<L extends string>(name: string, help: string, labelNames: readonly L[]): Counter<L> {
    return new Counter({ name: `picture_${name}`, help, labelNames, registers: [this.#registry] })
  }

  /** A number for each node. */
  #labelledGauge(name: string, help: string): Gauge<'node'> {
    return new Gauge({ name, help, labelNames: ['node'], registers: [this.#registry] })
  }

  #gauge(name: string, help: string, read: () => number): void {
    const gauge: Gauge = new Gauge({
      name: `picture_${name}`,
      help,
      registers: [this.#registry],
      collect: (): void => gauge.set(read()),
    })
  }
}

/**
 * Keeps the counter of each combination of labels. prom-client would check and sort the labels each time, and one
 * transaction counts five times.
 */
function labelled<T>(metric: { labels(...values: string[]): T }): (...values: string[]) => T {
  const known = new Map<string, T>()
  return (...values) => {
    const key = values.join(' ')
    let one = known.get(key)
    if (one === undefined) {
      one = metric.labels(...values)
      known.set(key, one)
    }
    return one
  }
}

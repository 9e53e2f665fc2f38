import {
  commonSchema,
  directory,
  integer,
  namedAddresses,
  namedUrls,
  oneOf,
  pageUrl,
  port,
  readConfig,
  token,
} from '../../common/process/config.ts'
import { ConfigError } from '../../common/process/config-error.ts'
import { DEFAULT_LIMITS, type Limits } from '../queue/validate.ts'
import { inTicks, type NodeSettings } from '../shell/settings.ts'

const schema = {
  ...commonSchema,
  NODE_ID: integer(1, 2 ** 31 - 1),
  PEERS: namedAddresses('1=host:50050,2=host:50050'),
  PORT: port(50051),
  HTTP_PORT: port(8080),
  DATA_DIR: directory(),
  /** The addresses of the nodes' pages. A page links to the others, and goes on with one when its own node fails. */
  PAGES: namedUrls(),
  GATEWAY_PAGE: pageUrl(),
  /**
   * `true`: this node is added to a running cluster (`member add`). PEERS then names this node and the nodes that may
   * call it.
   */
  JOIN: oneOf(['true', 'false'], 'false'),
  HEARTBEAT_INTERVAL_MS: integer(10, 60_000, 1000),
  ELECTION_TIMEOUT_MIN_MS: integer(20, 300_000, 1500),
  ELECTION_TIMEOUT_MAX_MS: integer(30, 600_000, 3000),
  /** `true`: when the leader's process dies, the election begins at once. See shell/peers/failure-detector.ts. */
  FAST_FAILOVER: oneOf(['true', 'false'], 'false'),
  /** The largest size of the log. A snapshot is taken at half of it; a leader refuses writes above it. */
  MAX_LOG_BYTES: integer(64 * 1024, 1024 ** 3, 128 * 1024 * 1024),
  /** A snapshot is taken earlier after this many entries (for a large state after more, see compaction.ts) … */
  SNAPSHOT_ENTRIES: integer(1, 10_000_000, 10_000),
  /** … or after this time, if any entry was applied since the last one. */
  SNAPSHOT_INTERVAL_MS: integer(1000, 7 * 86_400_000, 3_600_000),
  /** The outcome of a write that has no response after this time is unknown. */
  REQUEST_TIMEOUT_MS: integer(100, 300_000, 5000),
  /** At most this many calls of clients may be in flight. More are refused at once. */
  MAX_PENDING_REQUESTS: integer(1, 1_000_000, 10_000),
  MAX_TRACKS: integer(1, 10_000_000, DEFAULT_LIMITS.maxTracks),
  MAX_HISTORY: integer(1, 10_000_000, DEFAULT_LIMITS.maxHistory),
  MAX_SESSIONS: integer(1, 1_000_000, DEFAULT_LIMITS.maxSessions),
  /** If set, calls of AdminService that change something need it. */
  ADMIN_TOKEN: token(),
  /** If set, pages and the HTTP API need it. */
  API_TOKEN: token(),
}

type Environment = ReturnType<typeof readConfig<typeof schema>>

export interface RaftConfig extends Environment, NodeSettings {
  readonly peerPort: number
  /** Limits of the queue. Each command carries them. */
  readonly limits: Limits
}

/** Longer than the start of a process on a busy machine. */
const BOOTSTRAP_GRACE_MS = 5000

/** Throws ConfigError naming each variable that is wrong. */
export function readRaftConfig(
  environment: Readonly<Record<string, string | undefined>>,
): RaftConfig {
  const read = readConfig(environment, schema)
  const problems = [...timeoutProblems(read), ...peerProblems(read)]
  if (problems.length > 0) throw new ConfigError(problems)
  const members = read.PEERS.map(({ name, address }) => ({ id: Number(name), address }))
  const own = members.find(({ id }) => id === read.NODE_ID)
  const voters = [...members].sort((a, b) => a.id - b.id)
  return {
    ...read,
    id: read.NODE_ID,
    members,
    peerPort: Number(own?.address.slice(own.address.lastIndexOf(':') + 1)),
    initialConfiguration: { voters: read.JOIN === 'true' ? [] : voters, learners: [] },
    ...inTicks(
      read.HEARTBEAT_INTERVAL_MS,
      read.ELECTION_TIMEOUT_MIN_MS,
      read.ELECTION_TIMEOUT_MAX_MS,
    ),
    bootstrapGraceMs: BOOTSTRAP_GRACE_MS,
    fastFailover: read.FAST_FAILOVER === 'true',
    requestTimeoutMs: read.REQUEST_TIMEOUT_MS,
    maxRequests: read.MAX_PENDING_REQUESTS,
    maxLogBytes: read.MAX_LOG_BYTES,
    snapshotEntries: read.SNAPSHOT_ENTRIES,
    snapshotIntervalMs: read.SNAPSHOT_INTERVAL_MS,
    limits: {
      maxTracks: read.MAX_TRACKS,
      maxHistory: read.MAX_HISTORY,
      maxSessions: read.MAX_SESSIONS,
    },
  }
}

/** Finds timers with which a healthy leader would be voted out, or elections would fail again and again. */
function timeoutProblems(read: Environment): string[] {
  const { HEARTBEAT_INTERVAL_MS: heartbeat, ELECTION_TIMEOUT_MIN_MS: min } = read
  const problems: string[] = []
  if (min <= heartbeat) {
    problems.push(
      `ELECTION_TIMEOUT_MIN_MS is "${min}": allowed is more than HEARTBEAT_INTERVAL_MS, which is ${heartbeat}.`,
    )
  }
  if (read.ELECTION_TIMEOUT_MAX_MS <= min) {
    problems.push(
      `ELECTION_TIMEOUT_MAX_MS is "${read.ELECTION_TIMEOUT_MAX_MS}": allowed is more than ELECTION_TIMEOUT_MIN_MS, which is ${min}.`,
    )
  }
  return problems
}

function peerProblems({ PEERS, NODE_ID, PORT, HTTP_PORT }: Environment): string[] {
  const given = PEERS.map(({ name, address }) => `${name}=${address}`).join(',')
  const problem = (allowed: string) => [`PEERS is "${given}": allowed is ${allowed}.`]
  if (PEERS.some(({ name }) => !/^[1-9]\d{0,9}$/.test(name) || Number(name) > 2 ** 31 - 1)) {
    return problem('a list like 1=host:50050,2=host:50050 with node ids from 1 to 2147483647')
  }
  if (new Set(PEERS.map(({ address }) => address)).size < PEERS.length) {
    return problem('a list with an address of its own for each node')
  }
  const own = PEERS.find(({ name }) => Number(name) === NODE_ID)
  if (own === undefined) return problem(`a list that names this node, ${NODE_ID}, too`)
  const ports = [Number(own.address.slice(own.address.lastIndexOf(':') + 1)), PORT, HTTP_PORT]
  return new Set(ports).size < ports.length
    ? [`PORT is "${PORT}": PORT, HTTP_PORT and the port of this node in PEERS must differ.`]
    : []
}

import { edit, killedBy, type Mutation } from './mutation.ts'

const driver = 'picture-2pc/coordinator/driver.ts'
const TABLE = 'test/half-failures/pictures.slow.test.ts'

function seenBySimulation(what: RegExp) {
  return killedBy(
    'picture-2pc/test/simulation/half-failures.slow.test.ts',
    'with persistently slow or hung disks and faulty links',
    what,
  )
}

/** Known bugs by which the pictures fail beside a node with a gray failure. */
export const halfFailures2pc: readonly Mutation[] = [
  {
    id: 'P21-hung-disk-unnoticed',
    story: 'A node whose disk hangs stays connected, and its callers wait for ever.',
    rule: 'A node that finishes no work ends its calls, and counts as dead.',
    edits: [edit('common/disk/stall-detector.ts', 'STALL_MS / CHECK_MS', 'Infinity')],
    killer: killedBy(TABLE, 'grpc-node1: forced writes hang', /no answer in/),
    also: seenBySimulation(/says that it is ready/),
  },
  {
    id: 'P21-late-voter-counts-as-ready',
    story:
      'Every vote of one participant comes too late, and the coordinator says that it is ready.',
    rule: 'Ready means that a transaction can commit.',
    edits: [edit(driver, 'this.slow.suspect(to);', ';')],
    killer: seenBySimulation(/says that it is ready/),
  },
  {
    id: 'P21-ack-given-less-time-than-vote',
    story:
      'The votes come in time, but every Ack misses a shorter deadline. The coordinator is ready, and confirms no commit.',
    rule: 'An acknowledgement may take as long as a vote.',
    edits: [edit(driver, 'attemptTimeout(delivery)', 'delivery.ackTimeout')],
    killer: killedBy(
      'picture-2pc/test/late-acks.slow.test.ts',
      'a commit completes even if every participant takes far longer to reply than the ack timeout',
      /504/,
    ),
    also: seenBySimulation(/says that it is ready/),
  },
  {
    id: 'P21-slow-participant-given-up',
    story: 'An upload aborts because one participant takes longer for the bytes than the others.',
    rule: 'While bytes move, a transfer goes on, up to its deadline.',
    edits: [
      edit(
        'picture-2pc/coordinator/http/transactions.ts',
        'Math.max(leastMs, began + timeoutMs - performance.now())',
        'leastMs',
      ),
    ],
    killer: killedBy(TABLE, 'a link of 128 kbit/s', /NOT_STAGED/),
  },
  {
    id: 'S7-idle-connection-closed-before-proxy',
    story: 'The server closes an idle connection at the moment when a proxy sends a POST on it.',
    rule: 'An idle connection outlives the time for which a proxy keeps it.',
    edits: [
      edit('common/http/server.ts', '? HEADERS_TIMEOUT_MS : KEEP_ALIVE_MS', '? 10_000 : 10_000'),
    ],
    killer: killedBy(
      'common/http/idle-connections.slow.test.ts',
      'HTTP server: after a request, an idle connection stays open for longer than a proxy’s one-minute keep-alive',
      /closed/,
    ),
  },
]

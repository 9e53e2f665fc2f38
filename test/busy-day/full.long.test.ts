import { test } from 'node:test'
import { needsThorough } from '../support/thorough.ts'
import { playDay } from './day.ts'

/** The defaults of the nodes. The clusters of tests would have shorter ones. */
const env = {
  HEARTBEAT_INTERVAL_MS: '1000',
  ELECTION_TIMEOUT_MIN_MS: '1500',
  ELECTION_TIMEOUT_MAX_MS: '3000',
}

// small.slow.test.ts plays the same day with less data.
test(
  'on healthy clusters, a long run of concurrent picture, song and backup traffic has no failed request and no lost write',
  { skip: needsThorough },
  (t) =>
    playDay(
      { pictures: 5000, songs: 50_000, raftNodes: 5, downloads: 20_000, abandoned: 2000, env },
      (line) => t.diagnostic(line),
    ),
)

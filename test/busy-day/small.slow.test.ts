import { test } from 'node:test'
import { NO_ELECTIONS } from '../../music-raft/test/cluster.ts'
import { playDay } from './day.ts'

/** Other tests run beside this one. A timeout that is only due to them must not fail it. */
const env = {
  ...NO_ELECTIONS,
  REQUEST_TIMEOUT_MS: '30000',
  VOTE_TIMEOUT_MS: '20000',
  ACK_TIMEOUT_MS: '20000',
}

// Node.js closes an HTTP/2 connection after 1,000 cancelled calls and 33 more for each second. The downloads must exceed that.
test('on healthy clusters, a short run of concurrent picture, song and backup traffic has no failed request and no lost write', (t) =>
  playDay(
    { pictures: 100, songs: 5000, raftNodes: 3, downloads: 2500, abandoned: 300, env },
    (line) => t.diagnostic(line),
  ))

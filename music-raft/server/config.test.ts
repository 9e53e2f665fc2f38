import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { ConfigError } from '../../common/process/config-error.ts'
import { readRaftConfig } from './config.ts'

const GOOD = {
  NODE_ID: '2',
  PEERS: '1=raft-node1:50050,2=raft-node2:50050,3=[::1]:50050',
  DATA_DIR: '/data',
}

describe('configuration of a Raft node', () => {
  test('by default, a Raft node has a heartbeat interval of 1 s and an election timeout of 1.5 to 3 s', () => {
    const config = readRaftConfig(GOOD)
    assert.equal(config.heartbeatTicks * config.tickMs, 1000)
    assert.equal(config.electionTimeoutMinTicks * config.tickMs, 1500)
    assert.equal(config.electionTimeoutMaxTicks * config.tickMs, 3000)
    assert.deepEqual([config.PORT, config.HTTP_PORT, config.peerPort], [50051, 8080, 50050])
    assert.equal(config.SNAPSHOT_ENTRIES, 10_000)
    assert.deepEqual(
      config.initialConfiguration.voters.map(({ id }) => id),
      [1, 2, 3],
    )
  })

  test('with JOIN=true, a node knows its peers but starts with no voters or learners in its Raft configuration', () => {
    const config = readRaftConfig({ ...GOOD, JOIN: 'true' })
    assert.deepEqual(config.initialConfiguration, { voters: [], learners: [] })
    assert.equal(config.members.length, 3)
  })

  test('converted to ticks, even very short timeouts keep heartbeat < election minimum < election maximum', () => {
    const short = {
      HEARTBEAT_INTERVAL_MS: '10',
      ELECTION_TIMEOUT_MIN_MS: '20',
      ELECTION_TIMEOUT_MAX_MS: '30',
    }
    const config = readRaftConfig({ ...GOOD, ...short })
    assert(config.heartbeatTicks < config.electionTimeoutMinTicks)
    assert(config.electionTimeoutMinTicks < config.electionTimeoutMaxTicks)
  })

  const refused: readonly (readonly [string, Record<string, string>, RegExp])[] = [
    ['no id', { NODE_ID: '' }, /NODE_ID is not set/],
    ['id 0', { NODE_ID: '0' }, /NODE_ID is "0": allowed is a whole number from 1/],
    ['id not in PEERS', { NODE_ID: '9' }, /PEERS is ".*": .*names this node, 9/],
    ['a peer without a number', { PEERS: 'a=h:1,2=h:2' }, /PEERS is "a=h:1,2=h:2": .*node ids/],
    ['a peer twice', { PEERS: '2=h:1,2=h:2' }, /PEERS is/],
    ['a peer without a port', { PEERS: '2=h' }, /PEERS is "2=h"/],
    ['one port for two listeners', { PORT: '50050' }, /PORT is "50050": .* must differ/],
    ['no directory', { DATA_DIR: '' }, /DATA_DIR is not set/],
    [
      'election timeout below the heartbeat',
      { ELECTION_TIMEOUT_MIN_MS: '1000' },
      /ELECTION_TIMEOUT_MIN_MS is "1000": allowed is more than HEARTBEAT_INTERVAL_MS/,
    ],
    [
      'no range to randomize the election timeout in',
      { ELECTION_TIMEOUT_MAX_MS: '1500' },
      /ELECTION_TIMEOUT_MAX_MS is "1500": allowed is more than ELECTION_TIMEOUT_MIN_MS/,
    ],
    ['a number with a unit', { SNAPSHOT_ENTRIES: '10k' }, /SNAPSHOT_ENTRIES is "10k"/],
    ['a short token, which is not shown', { ADMIN_TOKEN: 'short' }, /ADMIN_TOKEN is not allowed/],
    ['an unknown keyword', { JOIN: 'yes' }, /JOIN is "yes": allowed is one of true, false/],
  ]
  for (const [what, environment, expected] of refused) {
    test(`readRaftConfig rejects an invalid configuration: ${what}`, () => {
      assert.throws(
        () => readRaftConfig({ ...GOOD, ...environment }),
        (error) => error instanceof ConfigError && expected.test(error.message),
      )
    })
  }
})

test('a Raft configuration with two nodes at the same address is rejected', () => {
  const env = { NODE_ID: '1', PEERS: '1=a:1,2=b:2,3=b:2', DATA_DIR: '/nowhere' }
  assert.throws(() => readRaftConfig(env), /PEERS is "1=a:1,2=b:2,3=b:2": allowed is .* address/)
})

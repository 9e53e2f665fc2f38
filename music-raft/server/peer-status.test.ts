import assert from 'node:assert/strict'
import { test } from 'node:test'
import { JudgedCluster, SETTINGS } from '../shell/test/judged-cluster.ts'
import { PeerBacklog } from './peer-status.ts'

test('GET /status says how long each follower has lacked an entry, and whether its requests reach the leader', () => {
  const cluster = new JudgedCluster({ size: 5 })
  const backlog = new PeerBacklog(SETTINGS)
  const after = (ticks: number) => {
    for (let tick = 0; tick < ticks; tick += 1) {
      backlog.note(cluster.server(1).status)
      cluster.tick()
    }
    const peers = backlog.peersOf(cluster.server(1).status)
    return peers.map(({ behindTicks, cutOff }) => `${behindTicks} ${cutOff}`)
  }
  assert.deepEqual(after(20), ['0 false', '0 false', '0 false', '0 false'])
  cluster.crash(5)
  cluster.filter = ({ type, from }) => from !== 4 || type.endsWith('Response')
  cluster.read(4)
  cluster.propose(1, 'a')
  assert.deepEqual(after(100), ['0 false', '0 false', '0 true', '100 false'])
})

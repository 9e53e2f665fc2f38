import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { ids } from '../build.ts'
import { ELECTION_MIN_MS, type Lab, lab, TICK_MS } from './lab.ts'

/** Gives so many writes to the leader, one after the other. Returns how long each one takes to be committed. */
function latencies(world: Lab, leader: number, writes: number): number[] {
  return ids(writes).map(() => {
    const began = world.now
    const index = world.propose(leader)
    assert(index !== null, `n${leader} leads`)
    world.until('it is committed', () => world.committed >= index)
    return world.now - began
  })
}

function median(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)] ?? 0
}

describe('one of five nodes is degraded', () => {
  for (const stall of [50, 200, 1000, 5000, 30_000]) {
    test(`a follower’s disk stall of ${stall} ms causes no election and does not slow down commits`, () => {
      lab((world) => {
        const leader = world.leader()
        const term = world.term()
        const well = median(latencies(world, leader, 20))
        const ill = (leader % 5) + 1
        world.stalled.add(ill)
        for (const end = world.now + stall; world.now < end; world.sleep(50)) {
          assert(median(latencies(world, leader, 1)) <= well + TICK_MS)
        }
        world.stalled.delete(ill)
        world.until('it caught up', () => world.server(ill).applied.length === world.committed)
        assert.equal(world.term(), term)
      })
    })

    test(`a ${stall} ms stall of the leader’s disk: stalls below the election timeout cause no election, and stalls of 5 s or more do`, () => {
      lab((world) => {
        const leader = world.leader()
        const term = world.term()
        world.agree(5)
        world.stalled.add(leader)
        world.propose(leader)
        world.sleep(stall)
        const moved = world.servers.some(({ status }) => status.currentTerm > term)
        if (stall < ELECTION_MIN_MS) assert(!moved, 'a short stall costs no election')
        if (stall >= 5000) {
          assert(moved, 'who cannot save does not go on leading')
          world.agree(4)
        }
        world.stalled.delete(leader)
        world.agree(5)
      })
    })
  }

  test('pausing a random follower for 400 ms, a hundred times in a row, causes no election', () => {
    lab((world) => {
      const leader = world.leader()
      const term = world.term()
      for (let i = 0; i < 100; i += 1) {
        const id = ((leader + world.below(4)) % 5) + 1
        world.paused.add(id)
        world.sleep(400)
        world.paused.delete(id)
        world.sleep(50)
      }
      assert.equal(world.term(), term)
      assert.equal(world.leader(), leader)
    })
  })

  test('a follower whose messages are delayed by two seconds does not raise the median commit latency', () => {
    lab((world) => {
      const leader = world.leader()
      const well = median(latencies(world, leader, 50))
      world.slow.set((leader % 5) + 1, 2000)
      assert.equal(median(latencies(world, leader, 50)), well)
    })
  })
})

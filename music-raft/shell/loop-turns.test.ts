import assert from 'node:assert/strict'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { RaftNode } from '../raft/node.ts'
import { encodeEntry } from './entry-codec.ts'
import { RaftStorage } from './storage/raft-storage.ts'
import { ListMachine } from './test/list-machine.ts'
import { openLoop } from './test/open-loop.ts'

const COUNT = 2000
/** Each entry takes so long to apply that the whole log needs many turns. */
const APPLY_MS = 0.1

class SlowMachine extends ListMachine {
  override apply(entry: Parameters<ListMachine['apply']>[0]) {
    for (const until = performance.now() + APPLY_MS; performance.now() < until; );
    return super.apply(entry)
  }
}

/** A cluster of one node after a restart. It does not know yet that the entries of its log are committed. */
function restarted(): RaftNode {
  const entries = Array.from({ length: COUNT }, (_, place) => {
    const entry = { term: 1, index: place + 1, command: 'ADD', data: new Uint8Array() }
    return { ...entry, encoded: encodeEntry(entry) }
  })
  return new RaftNode(
    { id: 1, random: () => 0, encodeEntry, maxApplyEntries: 10 },
    {
      hardState: { currentTerm: 1, votedFor: null, recovering: 0 },
      snapshot: null,
      entries,
      initialConfiguration: { voters: [{ id: 1, address: 'one:1' }], learners: [] },
    },
  )
}

test('applying a long log yields to the event loop between batches', async (t) => {
  const directory = await mkdtemp(join(tmpdir(), 'loop-'))
  const { storage } = await RaftStorage.open({ directory, segmentBytes: 64 * 1024 })
  const machine = new SlowMachine()
  const { loop } = openLoop(t, { core: restarted(), tickMs: 1000, storage, machine })
  loop.start()
  try {
    loop.submit({ kind: 'campaign' })
    const seen = new Set<number>()
    const until = performance.now() + 60_000
    while (loop.status.lastApplied <= COUNT) {
      assert(performance.now() < until, `it has stopped at ${loop.status.lastApplied}`)
      seen.add(loop.status.lastApplied)
      await nextTurn()
    }
    assert.equal(machine.list.length, COUNT)
    assert(seen.size > 2, `others saw it at ${[...seen]}`)
  } finally {
    await loop.stop()
    await storage.close()
    await rm(directory, { recursive: true })
  }
})

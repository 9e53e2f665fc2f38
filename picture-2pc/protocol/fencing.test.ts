import { strict as assert } from 'node:assert'
import { describe, test } from 'node:test'
import { decisionRequest, hasPicture } from './test/build.ts'
import { deliver, stores, TestCoordinator, TestParticipant } from './test/harness.ts'

describe('a coordinator on an empty, cloned or outdated disk', () => {
  test('a second coordinator started on an empty disk ends up fenced if the original is still running and committing', () => {
    const participants = stores()
    const right = new TestCoordinator(participants)
    right.begin('T1')
    const second = new TestCoordinator(participants)
    right.begin('T2') // finds out that nobody accepts it any more, and is accepted again
    right.begin('T3')
    assert.deepEqual(right.told, ['commit', 'abort', 'commit'])
    second.begin('T4')
    second.wait(200)
    assert.equal(second.core.fenced, true)
    right.begin('T5')
    assert.deepEqual([second.told, right.told.at(-1)], [['abort'], 'commit'])
  })

  test('a coordinator’s old disk is rejected once its replacement has committed a transaction', () => {
    const participants = stores()
    const old = new TestCoordinator(participants)
    old.begin('T1')
    const successor = new TestCoordinator(participants)
    successor.begin('T2')
    assert.deepEqual(successor.told, ['commit'])
    const found = new TestCoordinator(participants, old.disk)
    assert.equal(found.core.fenced, true)
    successor.begin('T3')
    assert.deepEqual(successor.told, ['commit', 'commit'])
  })

  test('if a second coordinator starts on a clone of the disk, the first is fenced and reports no further commit to clients', () => {
    const participants = stores()
    const left = new TestCoordinator(participants)
    left.begin('T1')
    left.late = []
    left.begin('T2')
    const copy = new TestCoordinator(participants, [...left.disk])
    for (const store of participants.values()) assert.equal(store.core.state.prepared.size, 1)
    const from = {
      name: 'n1',
      incarnation: participants.get('n1')?.core.state.lineage.incarnation ?? '',
    }
    const { log } = left.core.snapshot().lineage
    const asked = decisionRequest({
      transactionId: 'T2',
      origin: { incarnation: log, log, number: 2 },
      from,
    })
    const [answer] = copy.core.step(
      { kind: 'decisionRequest', callId: 1, decisionRequest: asked },
      0,
    )
    assert.ok(answer?.kind === 'answer' && answer.answer === 'abort')
    for (const vote of left.late) left.step(vote)
    left.wait(200)
    assert.deepEqual([left.core.fenced, left.told], [true, ['commit', 'COORDINATOR_FENCED']])
  })

  test('coordinator: if no participant acknowledges a commit in time, the client is told that the outcome is unknown', () => {
    const participants = stores()
    const office = new TestCoordinator(participants)
    office.late = []
    office.begin('T1')
    const votes = office.late
    const stopped = new Map(participants)
    participants.clear()
    for (const vote of votes) office.step(vote)
    office.wait(200)
    assert.deepEqual(office.told, [])
    office.wait(1_000)
    assert.deepEqual(office.told, ['OUTCOME_UNKNOWN'])
    for (const [name, store] of stopped) participants.set(name, store)
    for (const name of participants.keys()) office.meet(name)
    office.wait(200)
    assert.equal(office.core.committing, 0)
  })
})

/** A disk that was filled from a backup without pictures. */
function restored(name: string): TestParticipant {
  const lineage = { log: '', position: 0, incarnations: [] }
  const nothing = {
    pictures: [],
    prepared: [],
    committed: [],
    coordinators: [],
    heuristicDecisions: [],
  }
  const history = { id: 'backup', commits: 0 }
  return new TestParticipant(name, [], { ...nothing, lineage, history, lacksPictures: false })
}

function marked(participants: ReadonlyMap<string, TestParticipant>): readonly string[] {
  return [...participants].flatMap(([name, { core }]) => (core.state.lacksPictures ? [name] : []))
}

describe('a participant on a replaced, restored or outdated disk', () => {
  test('a new coordinator flags a participant on a replacement disk as lacking pictures, unless that disk was restored from a backup', () => {
    const participants = stores()
    new TestCoordinator(participants).begin('T1')
    assert.deepEqual(marked(participants), [])
    participants.set('n1', new TestParticipant('n1', [hasPicture]))
    participants.set('n2', restored('n2'))
    new TestCoordinator(participants)
    assert.deepEqual(marked(participants), ['n1'])
  })

  test('in a new cluster where only one participant was restored from a backup, the others are flagged as missing data', () => {
    const participants = stores()
    participants.set('n1', restored('n1'))
    new TestCoordinator(participants)
    assert.deepEqual(marked(participants), ['n2', 'n3'])
  })

  test('after a participant’s disk is replaced, the old disk may be put back only until a transaction commits on the new one', () => {
    const participants = stores()
    const office = new TestCoordinator(participants)
    office.begin('T1')
    const old = participants.get('n1')
    assert(old !== undefined)
    const put = (store: TestParticipant) => {
      participants.set('n1', store)
      office.meet('n1')
      return store
    }
    assert.equal(put(new TestParticipant('n1', [])).core.state.lacksPictures, true)
    const back = put(new TestParticipant('n1', old.disk))
    office.begin('T2')
    assert.deepEqual([back.isOutdated, office.told], [false, ['commit', 'commit']])
    // Another disk, which was filled with the pictures.
    const picture = back.core.state.pictures.get('a.png')
    assert(picture !== undefined)
    const filled = put(new TestParticipant('n1', [{ type: 'upload', filename: 'a.png', picture }]))
    office.begin('T3')
    assert.deepEqual(office.told, ['commit', 'commit', 'commit'])
    put(new TestParticipant('n1', filled.disk))
    office.begin('T4')
    assert.deepEqual(office.told.at(-1), 'commit', 'the new one may restart')
    assert.equal(put(new TestParticipant('n1', back.disk)).isOutdated, true)
  })

  test('a participant that alternates between two disks is rejected as outdated when it starts on the one that missed a commit', () => {
    const participants = stores()
    const office = new TestCoordinator(participants)
    office.begin('T1')
    const put = (disk: TestParticipant['disk']) => {
      const store = new TestParticipant('n1', disk)
      participants.set('n1', store)
      office.meet('n1')
      return store
    }
    const old = participants.get('n1')?.disk ?? []
    const filled = put([hasPicture])
    assert.equal(put(filled.disk).isOutdated, false, 'it may restart')
    put(old)
    office.begin('T2', 'delete')
    assert.deepEqual(office.told, ['commit', 'commit'])
    assert.equal(put(filled.disk).isOutdated, true, 'it still has the deleted picture')
  })

  test('a coordinator or participant started on another cluster’s disk is rejected, and the other nodes are not', () => {
    const [ours, theirs] = [stores(), stores()]
    const [office, other] = [new TestCoordinator(ours), new TestCoordinator(theirs)]
    office.begin('T1')
    other.begin('T2')
    assert.equal(new TestCoordinator(ours, other.disk).core.fenced, true)
    ours.set('n1', new TestParticipant('n1', theirs.get('n1')?.disk ?? []))
    assert.equal(new TestCoordinator(ours, office.disk).core.fenced, false)
    assert.deepEqual(
      [...ours.values()].map(({ isOutdated }) => isOutdated),
      [true, false, false],
    )
  })

  test('a participant on a replacement disk is not mistaken for outdated after the coordinator crashes and forgets its latest Ack', () => {
    const participants = stores()
    const office = new TestCoordinator(participants)
    office.late = []
    office.begin('T1')
    const prepare = participants.get('n1')?.disk.find(({ type }) => type === 'prepare')
    participants.delete('n1')
    for (const vote of office.late) office.step(vote)
    const filled = new TestParticipant('n1', [hasPicture, prepare ?? assert.fail()])
    participants.set('n1', filled)
    const before = [...office.disk]
    office.meet('n1')
    office.wait(200)
    assert.equal(filled.core.state.prepared.size, 0)
    const restarted = new TestCoordinator(participants, before)
    assert.deepEqual([filled.isOutdated, restarted.core.allAccepted], [false, true])
  })

  for (const disk of ['an older copy', 'its own disk']) {
    test(`a participant that restarts on ${disk} after voting yes is treated as outdated only if that disk lacks its prepare record`, () => {
      const participants = stores()
      const office = new TestCoordinator(participants)
      office.begin('T1')
      const own = participants.get('n1')?.disk ?? assert.fail()
      const copy = [...own]
      office.late = []
      office.begin('T2')
      const [ofN1 = assert.fail(), ...others] = office.late
      office.step(ofN1)
      const store = new TestParticipant('n1', disk === 'its own disk' ? own : copy)
      participants.delete('n1')
      const [hello] = office.core.step({ kind: 'connection', from: 'n1', trouble: '' }, 0)
      assert(hello?.kind === 'send')
      const reply = deliver(store, 'n1', hello.message) ?? assert.fail()
      for (const vote of others) office.step(vote)
      participants.set('n1', store)
      office.step(reply)
      office.wait(200)
      const isOwn = disk === 'its own disk'
      assert.deepEqual([store.isOutdated, office.core.committing], [!isOwn, isOwn ? 0 : 1])
    })
  }

  test('a participant that restarts and repeats its yes vote is not mistaken for one with an outdated disk', () => {
    const participants = stores()
    const office = new TestCoordinator(participants)
    office.begin('T1')
    const like = { filename: 'a.png', operation: { kind: 'like' }, requestKey: null } as const
    const outputs = office.core.step({ kind: 'begin', callId: 1, transactionId: 'T2', ...like }, 0)
    for (const output of outputs) {
      if (output.kind !== 'send') continue
      const before = participants.get(output.to) ?? assert.fail()
      deliver(before, output.to, output.message)
      const restarted = new TestParticipant(output.to, before.disk)
      participants.set(output.to, restarted)
      office.core.step({ kind: 'connection', from: output.to, trouble: '' }, 0)
      office.step(deliver(restarted, output.to, output.message) ?? assert.fail())
    }
    for (const name of participants.keys()) office.meet(name)
    assert.deepEqual(office.told, ['commit', 'commit'])
    for (const store of participants.values()) assert.equal(store.isOutdated, false)
  })
})

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { agreement } from '../../../invariants/agreement.ts'
import type { Fact } from '../../../invariants/history.ts'
import { noReversal } from '../../../invariants/no-reversal.ts'
import { unanimity } from '../../../invariants/unanimity.ts'
import { isFaultless, planOf } from '../plan.ts'
import { World } from '../world.ts'
import { atomicity } from './atomicity.ts'
import { boundedMemory } from './bounded-memory.ts'
import type { Checker } from './checker.ts'
import { files } from './files.ts'
import { nonTriviality } from './non-triviality.ts'
import { termination } from './termination.ts'
import { trueAnswers } from './true-answers.ts'

// A checker that cannot speak would let everything pass: each looks at a world in which nothing is
// wrong, and then at what it forbids.

const SEEDS = Array.from({ length: 200 }, (_, index) => index + 1)

/** A sound world that has come to rest, and a transaction of it that committed everywhere. */
async function sound(faultless = false): Promise<{ world: World; fact: Fact }> {
  const seed = SEEDS.find((each) => isFaultless(planOf(each)) === faultless)
  assert(seed !== undefined)
  const world = new World(planOf(seed))
  await world.run()
  await world.probe()
  await world.restartAll()
  const fact = [...world.history.facts.values()].find(
    ({ outcome, yes, participants }) =>
      outcome?.decision === 'commit' && participants.every((node) => yes.has(node)),
  )
  assert(fact !== undefined, `nothing was committed with seed ${seed}`)
  return { world, fact }
}

/** Null before, and these words after something is wrong. */
async function assertSees(
  checker: Checker,
  what: RegExp,
  harm: (world: World, fact: Fact) => void,
  faultless = false,
): Promise<void> {
  const { world, fact } = await sound(faultless)
  assert.equal(checker(world), null, 'what is in order')
  harm(world, fact)
  assert.match(checker(world) ?? 'nothing', what)
}

const n1 = ({ participantProcesses: [first] }: World) => {
  assert(first !== undefined)
  return first
}

test('the checker detects a node that decides differently from the others', async () => {
  await assertSees(agreement, /^agreement: /, (_, { decisions }) =>
    decisions.set('n1', new Set(['abort'])),
  )
})

test('the checker detects a node that reverses its decision', async () => {
  await assertSees(noReversal, /^no reversal: n1 reversed/, (_, { decisions }) => {
    decisions.get('n1')?.add('abort')
  })
})

test('the checker detects a commit without every yes vote', async () => {
  await assertSees(unanimity, /^unanimity: .* n1$/, (_, { yes }) => yes.delete('n1'))
})

test('the checker detects an abort although all voted yes and nothing failed', async () => {
  const aborts = (_: World, { decisions }: Fact) => decisions.set('c', new Set(['abort']))
  await assertSees(nonTriviality, /^non-triviality: /, aborts, true)
})

test('the termination checker detects a leftover lock, a node that never decides, and a simulation that never quiesces', async () => {
  await assertSees(termination, /^termination: n1 holds a lock/, (world) => {
    n1(world).core.state.locks.set('p0.png', 'T0')
  })
  await assertSees(termination, /^termination: n1 never decided/, (_, { decisions }) =>
    decisions.delete('n1'),
  )
  await assertSees(termination, /^termination: not settled/, ({ stuck }) =>
    stuck.push('not settled'),
  )
})

test('the checker detects a response that contradicts what happened, such as "committed" for an aborted transaction', async () => {
  await assertSees(trueAnswers, /^answer: .* did not commit/, (_, { decisions }) => {
    decisions.set('n1', new Set(['abort']))
  })
  await assertSees(trueAnswers, /^answer: .* called finished/, ({ history }) => {
    history.lies.push('T0 was called finished')
  })
  await assertSees(trueAnswers, /^answer: n1 counts \d+ likes/, ({ history }) => {
    history.likes('n1').done += 1_000
  })
})

test('the checker detects a picture that does not match the committed transactions', async () => {
  await assertSees(atomicity, /on n1: .* expected/, (world) => {
    const pictures = n1(world).core.state.resource.byName
    const [name = 'p0.png'] = world.transactional
    const picture = { sha256: 'other', likes: 0, blob: 'b', size: 1, uploadTime: 0 }
    if (!pictures.delete(name)) pictures.set(name, picture)
  })
})

test('the memory checker detects a node that never forgets transactions', async () => {
  await assertSees(boundedMemory, /^n1 remembers \d+ transactions/, (world, { transactionId }) => {
    for (let number = 0; number < 20; number += 1) {
      n1(world).core.state.committed.set(`${transactionId}-${number}`, null)
    }
  })
})

test('the simulation’s invariant checker detects a file that belongs to no picture, and a picture whose file has the wrong content', async () => {
  await assertSees(files, /^n1 keeps files/, (world) => n1(world).blobs.set('stray', 'bytes'))
  await assertSees(files, /^n1 has no bytes of/, (world) => {
    const [[, { blob }] = ['', { blob: '' }]] = n1(world).core.state.pictures
    n1(world).blobs.set(blob, 'other bytes')
  })
})

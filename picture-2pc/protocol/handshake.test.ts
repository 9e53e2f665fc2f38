import assert from 'node:assert/strict'
import { test } from 'node:test'
import { isFenced, judgeHello, judgeReply } from './handshake.ts'
import { Lineage, type LogPosition } from './lineage.ts'
import { hello } from './test/build.ts'

// Each table of handshake.ts is written down again, in facts, and compared with its function for all combinations.

/** The log `own` has 9 records, of which the incarnation `now` wrote the last. */
const lineage = new Lineage({
  log: 'own',
  position: 9,
  incarnations: [
    ['own', 0],
    ['now', 8],
  ],
})
const at = (log: string, incarnation: string, position: number) => ({ log, incarnation, position })
const NOW = at('own', 'now', 9)
const HAS = at('own', 'own', 8)
const LACKS = [at('own', 'own', 9), at('own', 'on a copy', 3)]
const OTHER = at('other', 'other', 5)
const isLacking = (position: LogPosition | null | undefined) => LACKS.some((it) => it === position)

type Choices = Record<string, readonly unknown[]>

function combinations<C extends Choices>(choices: C): { [K in keyof C]: C[K][number] }[] {
  let all = [{}]
  for (const [key, values] of Object.entries(choices)) {
    all = all.flatMap((some) => values.map((value) => ({ ...some, [key]: value })))
  }
  return all as never
}

/** Notes the first row that fits, and returns its verdict. */
function firstOf(rows: Record<string, readonly [boolean, string]>, used: Set<string>): string {
  const [row, [, verdict]] = Object.entries(rows).find(([, [fits]]) => fits) ?? assert.fail()
  used.add(row)
  return verdict
}

test('for every handshake reply from a participant, the coordinator proceeds, takes over, fences itself or rejects it as specified', () => {
  const used = new Set<string>()
  for (const given of combinations({
    accepted: [null, NOW, HAS, ...LACKS, OTHER],
    formerly: [undefined, HAS, ...LACKS],
    committed: [null, HAS, ...LACKS, OTHER, at('third', 'third', 1)],
    hasCommits: [false, true],
    known: [null, at('its', 'its', 2), at('earlier', 'earlier', 2)],
    acceptedBy: [null, 'its', 'earlier'],
  })) {
    const { accepted, formerly, committed, hasCommits, known, acceptedBy } = given
    const remembered = accepted?.log === 'own' ? [accepted] : [formerly, committed]
    const rows = {
      C1: [accepted === NOW, 'accepted'],
      C2: [accepted === null, 'supersede'],
      C3: [remembered.some(isLacking), 'fenced'],
      C4: [accepted !== OTHER || committed?.log === 'own', 'supersede'],
      C5: [acceptedBy === 'its' && !hasCommits, 'fenced'],
      C6: [!hasCommits, 'supersede'],
      C7: [committed === null, 'supersede'],
      C8: [known?.log === 'earlier', 'foreign'],
      C9: [true, 'fenced'],
    } as const
    const reply = { accepted, committed, log: at('its', 'its', 3), ...(formerly && { formerly }) }
    const verdict = judgeReply({ lineage, hasCommits, known, acceptedBy }, reply)
    assert.equal(verdict, firstOf(rows, used), JSON.stringify(given))
  }
  assert.equal(used.size, 9)
})

test('a coordinator stops serving as outdated exactly when specified, for every combination of three participants’ handshake replies', () => {
  const used = new Set<string>()
  const judged = combinations({
    verdict: ['accepted', 'supersede', 'fenced', 'foreign'] as const,
    hasAcceptedThisLog: [false, true],
  })
  const any = [null, ...judged]
  for (const given of combinations({ n1: any, n2: any, n3: any })) {
    const all = Object.values(given)
    const verdicts = all.map((each) => each?.verdict)
    const rows = {
      F1: [verdicts.includes('fenced'), 'fenced'],
      F2: [all.includes(null), 'not fenced'],
      F3: [all.some((each) => each?.hasAcceptedThisLog), 'not fenced'],
      F4: [verdicts.includes('foreign'), 'fenced'],
      F5: [true, 'not fenced'],
    } as const
    assert.equal(isFenced(all) ? 'fenced' : 'not fenced', firstOf(rows, used), JSON.stringify(all))
  }
  assert.equal(used.size, 5)
})

test('a participant accepts a coordinator’s handshake, only reports its own state, or shuts down, as specified for every combination of inputs', () => {
  const used = new Set<string>()
  const [sender, before, stranger] = [at('c', 'c.2', 7), at('c', 'c.1', 4), at('d', 'd', 1)]
  const [latest, overtaken, ofEarlierProcess] = [NOW, at('own', 'now', 8), at('own', 'own', 9)]
  for (const given of combinations({
    known: [null, HAS, ...LACKS, OTHER],
    supersedes: [null, '', 'c.1', 'c.2', 'd'],
    judged: [undefined, latest, overtaken, ofEarlierProcess],
    last: [null, sender, before, stranger],
    committed: [null, before],
    replaces: [undefined, OTHER, { ...OTHER, position: 4 }, at('third', 'third', 6)],
  })) {
    const { known, supersedes, judged, last, committed, replaces } = given
    const accepted = last && { ...last, committed, ...(replaces && { replaces }) }
    const isAnotherDisk = known === OTHER && replaces !== OTHER && supersedes !== null
    const isOvertaken = judged === overtaken || judged === ofEarlierProcess
    const rows = {
      P1: [isLacking(known), 'stop'],
      P2: [isAnotherDisk && accepted?.committed === before, 'stop'],
      P3: [isAnotherDisk && last?.log === 'c', 'stop'],
      P4: [supersedes === null, 'report'],
      P5: [last === sender, 'report'],
      P6: [isOvertaken || supersedes !== (last?.incarnation ?? ''), 'report'],
      P7: [true, 'accept'],
    } as const
    const message = hello({ log: sender, known, supersedes, ...(judged && { judged }) })
    const verdict = judgeHello({ lineage, accepted, changedAt: 9 }, message)
    assert.equal(verdict, firstOf(rows, used), JSON.stringify(given))
  }
  assert.equal(used.size, 7)
})

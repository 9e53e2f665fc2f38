import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { basename } from 'node:path'

/** What each figure of the walkthrough is there to show. */
const POINTS: Readonly<Record<string, RegExp>> = {
  delete: /delete walk-7c1e.png, committed.*decides commit/s,
  song: /Replicated.*commits log.*Answer · OK/s,
  'case-1': /election timeout.*wins: leader.*Node 1: steps down as leader/s,
  'case-2': /is cut off.*has 2 of 5 votes.*wins: leader/s,
  'case-3': /Node 1 to Node 3: AddTrack · forwarded/,
  'case-4-election': /election timeout.*wins: leader.*Node 3: follows/s,
  'case-4-catch-up': /Missed.*commits log.*Node 3: starts.*Node 3: applies/s,
  'case-5': /learners 6.*Node 6: applies/s,
  abort: /delete walk-abort.png, aborted.*grpc-node3 to http-node1: VoteAbort/s,
  silence: /delete walk-silence.png, aborted.*has no vote of grpc-node2/s,
  // As the page says, grpc-node3 can end the doubt before the coordinator is back.
  doubt:
    /delete walk-doubt.png, aborted.*stays locked.*(http-node1: starts|grpc-node3 to \S+ DecisionReply · abort).*no longer in doubt/s,
}

const OLD_LEADERS: Readonly<Record<string, string>> = {
  'case-1': 'Node 1',
  'case-2': 'Node 5',
  'case-4-election': 'Node 3',
}

/** Only `npm start` knows of these kills. */
const KILLED: Readonly<Record<string, string>> = {
  'case-2': 'Node 5',
  'case-4-election': 'Node 3',
  'case-4-catch-up': 'Node 3',
  doubt: 'http-node1',
}

const POINTS_PER_CM = 72 / 2.54

/** Fails unless the figure shows its point, and fits 16 × 24 cm with labels of 7 pt. */
export function checkFigure(path: string, isSupervised: boolean): void {
  const name = basename(path, '.svg')
  const svg = readFileSync(path, 'ascii')
  const words = svg
    .slice(0, svg.indexOf('</desc>'))
    .replace(/&#(\d+);/g, (_all, code) => String.fromCodePoint(Number(code)))
  assert.match(words, POINTS[name] ?? assert.fail(`${name} has no point`))
  assert.equal(/Node \d(?= was the leader)/.exec(svg)?.[0], OLD_LEADERS[name], words)
  const killed = words.match(/[\w -]+(?=: is killed)/g)?.join()
  assert.equal(killed, isSupervised ? KILLED[name] : undefined, words)
  const sizeOf = (what: string) => Number(new RegExp(` ${what}="([\\d.]+)"`).exec(svg)?.[1])
  const cm = Math.min(16 / sizeOf('width'), 24 / sizeOf('height'))
  const points = sizeOf('font-size') * cm * POINTS_PER_CM
  assert.ok(points >= 7, `on a page its labels have ${points} pt:\n${words}`)
}

// Wrong solutions. Each is a right one with a few words changed.
import { variants } from './samples.ts'

const UP_TO_DATE = 'm.lastTerm > mine || (m.lastTerm === mine && m.lastIndex >= log.length)'
const CHECK = 'if (termAt(m.prev) !== m.prevTerm)'
const TELL = "for (const peer of io.peers) io.send(peer, { type: 'Decision', tx, outcome })"
const RECOVER = "if (disk[tx].state === 'prepared') io.setTimer(tx, 200)"

/** A participant that asks every 100 ms, and aborts alone after this time. */
const abortsAlone = (ms: number) => [
  "write(tx, 'READY', change);",
  `write(tx, 'READY', change); io.setTimer('quit' + tx, ${ms});`,
  'function onTimer(tx) {',
  "function onTimer(tx) { if (tx.startsWith('quit')) return done(tx.slice(4)) || finish(tx.slice(4), 'ABORT')",
]

/** A node whose timer does nothing after so many tries. */
const givesUp = (tries: number) => [
  'function onTimer(tx) {',
  `var tries; function onTimer(tx) { tries ??= {}; tries[tx] ??= 0; if (++tries[tx] > ${tries}) return;`,
]

/** The node takes one reply for each request, as with remote calls, so it ignores copies. */
const ONE_REPLY = [
  'function onMessage(from, m) {',
  `const { send } = io, open = new Set(); let asked
  io.send = (to, m) => {
    if (m.type.endsWith('Reply')) return send(to, { ...m, id: asked })
    const id = Math.floor(Math.random() * 1e9)
    open.add(id)
    send(to, { ...m, id })
  }
  function onMessage(from, m) { asked = m.id; if (m.type.endsWith('Reply') && !open.delete(m.id)) return;`,
]
const COUNTS_HELD_REPLY = [...ONE_REPLY, "'leader' || m.term !== currentTerm", "'leader'"]

/** A leader counts a reply from its earlier term, unless that reply has arrived before. */
export const HELD_REPLIES = variants({
  'raft-plain': {
    'held-reply': COUNTS_HELD_REPLY,
    'held-reply-with-no-op': [...COUNTS_HELD_REPLY, '= 0 } heartbeat()', '= 0 } onCommand(null)'],
    'held-reply-one-entry-a-heartbeat': [
      ...COUNTS_HELD_REPLY,
      'save() heartbeat()',
      'save()',
      'log.slice(prev)',
      'log.slice(prev, prev + 1)',
    ],
  },
})

export const WRONG = variants({
  'raft-plain': {
    'figure-8': [' && termAt(n) === currentTerm', ''],
    'truncates-always': ['let index = m.prev', 'let index = m.prev; log.length = index'],
    'never-truncates': ['log.length = index - 1', '{}'],
    'overwrites-keeps-tail': ['log.length = index - 1', 'log[index - 1] = entry'],
    'appends-twice': ['if (index > log.length) log.push', 'log.push'],
    'heartbeat-unchecked': [CHECK, 'if (m.entries.length > 0 && termAt(m.prev) !== m.prevTerm)'],
    'prev-term-unchecked': [CHECK, 'if (m.prev > log.length)'],
    'prev-beyond-end': [CHECK, 'if (m.prev > 0 && log[m.prev - 1].term !== m.prevTerm)'],
    'commit-before-check': [
      CHECK,
      `commitIndex = Math.max(commitIndex, Math.min(m.commit, log.length)); ${CHECK}`,
    ],
    'obeys-old-leader': ['if (m.term < currentTerm) return reply(false, m.prev)', ''],
    'vote-not-persisted': ['{ currentTerm, votedFor, log })', '{ currentTerm, log })'],
    'no-save-after-vote': ['votedFor = from save()', 'votedFor = from'],
    'vote-sent-before-save': [
      'votedFor = from save()',
      'votedFor = from',
      'currentTerm, granted })',
      'currentTerm, granted }); if (granted) save()',
    ],
    'own-vote-not-saved': ['new Set([io.id]) save()', 'new Set([io.id])'],
    'term-not-persisted': ['{ currentTerm, votedFor, log })', '{ votedFor, log })'],
    'follower-log-not-saved': ['if (m.entries.length > 0) save()', ''],
    'ack-before-save': [
      'if (m.entries.length > 0) save()',
      '',
      'reply(true, index)',
      'reply(true, index); save()',
    ],
    'leader-log-not-saved': ['command }) save()', 'command })'],
    'stale-vote-reply': ["'candidate' || m.term !== currentTerm", "'candidate'"],
    'stale-append-reply': ["'leader' || m.term !== currentTerm", "'leader'"],
    'votes-counted-twice': ['votes.add(from)', 'votes.add(votes.size)'],
    'votes-kept': ['votes = new Set([io.id])', 'votes.add(io.id)'],
    'match-from-own-log': ['Math.max(matchIndex[from], m.index)', 'log.length'],
    'match-from-follower-length': ['reply(true, index)', 'reply(true, log.length)'],
    'match-not-reset': ['matchIndex[peer] = 0', 'matchIndex[peer] ??= 0'],
    'next-decremented-blindly': [
      'Math.max(1, Math.min(nextIndex[from], m.index))',
      'nextIndex[from] - 1',
    ],
    'longer-log-wins': [UP_TO_DATE, 'm.lastIndex >= log.length'],
    'last-term-only': [UP_TO_DATE, 'm.lastTerm >= mine'],
    'term-and-length': [UP_TO_DATE, 'm.lastTerm >= mine && m.lastIndex >= log.length'],
    'vote-never-cleared': ['votedFor = null save()', 'save()'],
    'vote-cleared-by-heartbeat': [
      "role = 'follower' resetTimer()",
      "role = 'follower'; votedFor = null; resetTimer()",
    ],
    'leader-does-not-step-down': ["m.term role = 'follower'", 'm.term'],
    'deposed-leader-beats': ["if (role === 'leader') heartbeat()", 'heartbeat()'],
    'commit-on-one-ack': ['copies >= majority', 'copies >= 2'],
    'leader-not-counted': ['const copies = 1 +', 'const copies ='],
    'fixed-timeout': ['150 + Math.random() * 150', '200'],
    'heartbeat-resets-no-timer': ["role = 'follower' resetTimer()", "role = 'follower'"],
    'deposed-leader-has-no-timer': [
      "resetTimer() if (role === 'leader') return",
      "if (role === 'leader') return; resetTimer()",
    ],
  },
  'raft-paper': {
    'half-is-a-majority': [
      'Math.floor((io.peers.length + 1) / 2) + 1',
      'Math.ceil((io.peers.length + 1) / 2)',
    ],
    'half-elects': ['size < majority', 'size < (io.peers.length + 1) / 2'],
    'half-commits': ['>= majority', '>= (io.peers.length + 1) / 2'],
    'hidden-election': ['matchIndex[p] = 0', 'matchIndex[p] ??= 0'],
    floods: ['nextIndex[from] = matchIndex[from] + 1', 'broadcast()'],
    'slow-heartbeat-resets-no-timer': [
      '150 + Math.random() * 150',
      '3000 + Math.random() * 3000',
      'exists resetElection()',
      'exists',
    ],
  },
  'raft-ticks': {
    'ticks-figure-8': [' && this.hard.entries[n].term === this.hard.term', ''],
    'ticks-commit-to-own-end': [
      'Math.min(commit, i + batch.length)',
      'Math.min(commit, this.last)',
    ],
    'ticks-truncates-always': [
      'if (k >= 0) entries.splice(i + 1 + k, Infinity, ...batch.slice(k))',
      'entries.splice(i + 1, Infinity, ...batch)',
    ],
    'ticks-vote-not-persisted': ['io.persist(this.hard)', "io.persist({ ...this.hard, vote: '' })"],
  },
  'raft-calls': {
    'calls-figure-8': ['terms[n - 1] === term && ', ''],
    'calls-stale-replies': ['waiting.clear() postpone()', 'postpone()'],
    'calls-vote-not-persisted': ['io.persist([term, voted,', 'io.persist([term, null,'],
  },
  '2pc-plain': {
    'vote-before-persist': [
      'change } save()',
      'change }',
      "!== 'abort' })",
      "!== 'abort' }); save()",
    ],
    'yes-never-persisted': ['change } save()', 'change }'],
    'timeout-abort-after-yes': ["io.send('C', { type: 'Ask', tx })", "finish(tx, 'abort')"],
    'timeout-commit-after-yes': ["io.send('C', { type: 'Ask', tx })", "finish(tx, 'commit')"],
    'commit-sent-before-logged': [TELL, '', "if (outcome === 'commit') save()", `${TELL}; save()`],
    'client-told-before-logged': [
      "if (outcome === 'commit') save() io.decide(tx, outcome)",
      'io.decide(tx, outcome); save()',
    ],
    'recovery-aborts': [RECOVER, "if (disk[tx].state === 'prepared') finish(tx, 'abort')"],
    'recovery-does-not-ask': [RECOVER, '{}'],
    'presumes-commit': ["?? 'abort'", "?? 'commit'"],
    'presumes-abort-while-voting': [' && !voting[tx]', ''],
    'yes-counted-twice': ['voting[tx].add(from)', 'voting[tx].add(voting[tx].size)'],
    'majority-commits': ['=== io.peers.length', '> io.peers.length / 2'],
    'no-vote-timeout': ['io.setTimer(tx, 100)', ''],
    'timeout-after-commit': ['if (voting[tx]) conclude', "if (io.id === 'C') conclude"],
    'asks-once': ["'Ask', tx }) io.setTimer(tx, 200)", "'Ask', tx })"],
    'prepares-again': ['if (!disk[tx]) {', '{'],
  },
  '2pc-textbook': {
    'aborts-alone': abortsAlone(1900),
    'aborts-alone-after-a-minute': abortsAlone(60_000),
    'aborts-alone-after-15-minutes': abortsAlone(900_000),
    'stops-asking': givesUp(100),
  },
  '2pc-forgets': {
    'late-abort': ['if (!voting.has(tx))', ''],
    'forgets-too-early': [
      'if (!disk[tx]) return this.no(null, tx)',
      'if (!disk[tx]) return this.no(null, tx); this[tx] ??= 0; if (++this[tx] > 50) return delete disk[tx]',
    ],
  },
  '2pc-push': {
    'gives-up-after-20-tries': givesUp(20),
    'gives-up-after-500-tries': givesUp(500),
    'push-no-redo': ["if (r.kind === 'commit' || r.kind === 'abort') redo(r)", ''],
    'push-ack-before-logged': [
      "settle(tx, type); return io.send(from, { type: 'ack', tx })",
      "io.send(from, { type: 'ack', tx }); return settle(tx, type)",
    ],
  },
})

/** These are safe, and get advice. */
export const TIMER_RESETS = variants({
  'raft-plain': {
    'timer-reset-by-any-request': ['const mine =', 'resetTimer(); const mine ='],
    'timer-reset-by-old-leader': [
      'if (m.term < currentTerm) return',
      'resetTimer(); if (m.term < currentTerm) return',
    ],
  },
})

// Right elections in unusual styles. Each comes close to a mistake that the stage of Figure 2 looks for.
import { variants } from './samples.ts'

const TIMEOUT = '150 + Math.random() * 150'
const ON_MESSAGE = 'function onMessage(from, m) {'
const ON_TIMER = 'function onTimer(name) {'

/** The node handles the messages for which `condition` holds only after `ms`. */
function postpones(condition: string, ms: number): readonly string[] {
  return [
    ON_TIMER,
    `${ON_TIMER} if (name === 'later') return later.splice(0).forEach(([from, m]) => handle(from, m));`,
    ON_MESSAGE,
    `const later = []
    ${ON_MESSAGE}
      if (!(${condition})) return handle(from, m)
      if (later.push([from, m]) === 1) io.setTimer('later', ${ms})
    }
    function handle(from, m) {`,
  ]
}

const SOME_REQUESTS_LATER = postpones("m.type === 'RequestVote' && Math.random() < 0.3", 5)
const CONFIRMS = [
  ON_MESSAGE,
  `${ON_MESSAGE} if (m.type === 'Got') return; io.send(from, { type: 'Got' });`,
]
const TAKES_OFFICE_LATER = [
  ON_TIMER,
  `${ON_TIMER} if (name.startsWith('won')) return name === 'won ' + term && role === 'candidate' && ((role = 'leader'), beat());`,
]
const NOTES_OLD_REQUESTS = [
  'const granted',
  'if (m.term < term) io.persist({ term, vote, noise: Math.random() }); const granted',
]

export const UNUSUAL = variants({
  'elections-plain': {
    'notes old requests on its disk, and answers some requests later': [
      ...NOTES_OLD_REQUESTS,
      ...SOME_REQUESTS_LATER,
    ],
    'confirms each message at once, and answers some requests later': [
      ...SOME_REQUESTS_LATER,
      ...CONFIRMS,
    ],
    'notes old requests, confirms at once, and answers some requests later': [
      ...NOTES_OLD_REQUESTS,
      ...SOME_REQUESTS_LATER,
      ...CONFIRMS,
    ],
    'notes old requests, and never votes for n1': [
      ...NOTES_OLD_REQUESTS,
      'm.term === term && (vote',
      "m.term === term && from !== 'n1' && (vote",
    ],
    'notes old requests, and waits for all replies before it leads': [
      ...NOTES_OLD_REQUESTS,
      'if (votes.size > size / 2) {',
      "if (votes.size > size / 2) io.setTimer('won ' + term, 20); if (votes.size === size) {",
      ...TAKES_OFFICE_LATER,
    ],
    'handles every message with a timer': postpones('true', 2),
    'handles heartbeats with a timer': postpones("m.type === 'Heartbeat'", 20),
    'saves a new term only with its next request or reply': [
      'vote = null save()',
      'vote = null',
      "io.send(from, { type: 'VoteReply'",
      "save(); io.send(from, { type: 'VoteReply'",
    ],
    'sends no refusals': [
      "io.send(from, { type: 'VoteReply'",
      "if (granted) io.send(from, { type: 'VoteReply'",
    ],
    'drops old messages': [ON_MESSAGE, `${ON_MESSAGE} if (m.term < term) return;`],
    'resets its timer at every new term': ['term = m.term', 'term = m.term; wait()'],
    'gives up when a majority refuses': [
      "if (m.type === 'Heartbeat')",
      `if (m.type === 'VoteReply' && role === 'candidate' && m.term === term && !m.granted) {
        if ((refusers[term] ??= new Set()).add(from).size > size / 2) role = 'follower'
      }
      if (m.type === 'Heartbeat')`,
      'let votes',
      'const refusers = {}; let votes',
    ],
    'repeats its requests': [
      "tell('RequestVote')",
      "tell('RequestVote'); io.setTimer('again', 40)",
      ON_TIMER,
      `${ON_TIMER} if (name === 'again') return role === 'candidate' && (tell('RequestVote'), io.setTimer('again', 40));`,
    ],
    'stands for election as soon as it starts': [
      'wait() function state',
      "io.setTimer('election', Math.random() * 5)\nfunction state",
    ],
    'greets the others when it starts': [
      'wait() function state',
      "wait(); tell('Hello')\nfunction state",
    ],
    'leads on after a restart': [
      "let role = 'follower'",
      "let role = io.saved?.role === 'leader' ? 'leader' : 'follower'; io.setTimer('beat', 1)",
      'io.persist({ term, vote })',
      'io.persist({ term, vote, role })',
      "role = 'leader' beat()",
      "role = 'leader'; save(); beat()",
    ],
    'counts its stored votes after a restart': [
      "let role = 'follower' let votes = new Set()",
      `let votes = new Set(vote === io.id ? io.saved.votes : [])
      let role = votes.size > (io.peers.length + 1) / 2 ? 'leader' : 'follower'; io.setTimer('beat', 1)`,
      'io.persist({ term, vote })',
      'io.persist({ term, vote, votes: [...votes] })',
      'votes.add(from)',
      'votes.add(from); save()',
    ],
    'takes office with a timer': [
      "role = 'leader' beat()",
      "io.setTimer('won ' + term, 1)",
      ...TAKES_OFFICE_LATER,
    ],
    'uses only the terms of its number, and asks for votes': [
      'term += 1',
      'do term += 1; while (term % size !== Number(io.id[1]) % size)',
    ],
    'ignores candidates while it hears a leader': [
      'let votes',
      'let heardAt = -1000; let votes',
      "role = 'follower' wait()",
      "role = 'follower'; heardAt = Date.now(); wait()",
      ON_MESSAGE,
      `${ON_MESSAGE} if (m.type === 'RequestVote' && Date.now() - heardAt < 150) return;`,
    ],
    'calls itself a candidate during its pre-vote': [
      'let votes',
      'let polled = null; let votes',
      'return { role, term }',
      "return { role: polled && role === 'follower' ? 'candidate' : role, term }",
      "if (role === 'leader') return",
      "if (role === 'leader') return; polled = new Set([io.id]); tell('PreVote') } function campaign() { polled = null; wait();",
      "role = 'follower' wait()",
      "role = 'follower'; polled = null; wait()",
      "if (m.type === 'RequestVote')",
      `if (m.type === 'PreVote') io.send(from, { type: 'PreVoteReply', term, granted: m.term === term && role !== 'leader' })
       if (m.type === 'PreVoteReply' && m.granted && m.term === term && role !== 'leader' && polled?.add(from).size > size / 2) campaign()
       if (m.type === 'RequestVote')`,
    ],
    'waits much longer after it has voted': [
      TIMEOUT,
      `(${TIMEOUT}) * (vote && vote !== io.id ? 9 : 1)`,
    ],
    'never stands for election on n3, and has replies of 60 kB': [
      "if (role === 'leader') return",
      "if (role === 'leader' || io.id === 'n3') return",
      "type: 'VoteReply', term, granted",
      "type: 'VoteReply', term, granted, text: 'x'.repeat(60_000)",
    ],
    'does other work between its heartbeats': [
      TIMEOUT,
      '1500 + Math.random() * 1500',
      "role = 'leader' beat()",
      "role = 'leader'; io.setTimer('beat', 500); io.setTimer('work', 1)",
      ON_TIMER,
      `${ON_TIMER} if (name === 'work') return role === 'leader' && ++chores < 300 && (io.persist({ term, vote, chores }), io.setTimer('work', 1));`,
      'let votes',
      'let chores = 0; let votes',
    ],
  },
})

// The names of the paper, in one long handler. A leader has no election timer.
let { currentTerm, votedFor, log } = io.saved ?? { currentTerm: 0, votedFor: null, log: [] }
let role = 'follower', commitIndex = 0, lastApplied = 0
let votes = new Set(), nextIndex = {}, matchIndex = {}
const majority = Math.floor((io.peers.length + 1) / 2) + 1
const termAt = (i) => (i === 0 ? 0 : log[i - 1]?.term)
const save = () => io.persist({ currentTerm, votedFor, log })
const resetElection = () => io.setTimer('election', 150 + Math.random() * 150)
resetElection()

function onTimer(name) {
  if (name === 'heartbeat' && role === 'leader') broadcast()
  if (name === 'election') {
    role = 'candidate'
    currentTerm++
    votedFor = io.id
    save() // own vote
    votes = new Set([io.id])
    resetElection() // for a split vote
    for (const p of io.peers) io.send(p, { type: 'RequestVote', term: currentTerm, lastLogIndex: log.length, lastLogTerm: termAt(log.length) })
  }
}
function broadcast() {
  for (const p of io.peers) sendAppend(p)
  io.setTimer('heartbeat', 50)
}
function sendAppend(p) {
  const prev = nextIndex[p] - 1
  io.send(p, { type: 'AppendEntries', term: currentTerm, prevLogIndex: prev, prevLogTerm: termAt(prev), entries: log.slice(prev), leaderCommit: commitIndex })
}
function onMessage(from, m) {
  if (m.term > currentTerm) {
    if (role === 'leader') resetElection()
    currentTerm = m.term
    votedFor = null
    role = 'follower'
    save() // new term
  }
  if (m.type === 'RequestVote') {
    const last = termAt(log.length)
    const upToDate = m.lastLogTerm > last || (m.lastLogTerm === last && m.lastLogIndex >= log.length)
    const voteGranted = m.term === currentTerm && (votedFor === null || votedFor === from) && upToDate
    if (voteGranted) {
      votedFor = from
      save() // vote
      resetElection()
    }
    io.send(from, { type: 'RequestVoteReply', term: currentTerm, voteGranted })
  } else if (m.type === 'RequestVoteReply') {
    if (role !== 'candidate' || m.term !== currentTerm || !m.voteGranted) return
    if (votes.add(from).size < majority) return
    role = 'leader'
    io.clearTimer('election')
    for (const p of io.peers) {
      nextIndex[p] = log.length + 1
      matchIndex[p] = 0
    }
    broadcast()
  } else if (m.type === 'AppendEntries') {
    const reply = (success) => io.send(from, { type: 'AppendEntriesReply', term: currentTerm, success, prev: m.prevLogIndex, count: m.entries.length })
    if (m.term < currentTerm) return reply(false)
    role = 'follower' // a leader exists
    resetElection()
    if (termAt(m.prevLogIndex) !== m.prevLogTerm) return reply(false)
    m.entries.forEach((entry, k) => {
      const i = m.prevLogIndex + 1 + k
      if (termAt(i) === entry.term) return
      log.length = i - 1
      log.push(entry)
    })
    if (m.entries.length) save()
    if (m.leaderCommit > commitIndex) commitIndex = Math.min(m.leaderCommit, m.prevLogIndex + m.entries.length)
    applyCommitted()
    reply(true)
  } else if (m.type === 'AppendEntriesReply') {
    if (role !== 'leader' || m.term !== currentTerm) return
    if (m.success) {
      matchIndex[from] = Math.max(matchIndex[from], m.prev + m.count)
      nextIndex[from] = matchIndex[from] + 1
      for (let n = commitIndex + 1; n <= log.length; n++)
        if (termAt(n) === currentTerm && 1 + io.peers.filter((p) => matchIndex[p] >= n).length >= majority) commitIndex = n
      applyCommitted()
    } else if (m.prev === nextIndex[from] - 1 && m.prev > 0) {
      nextIndex[from]--
      sendAppend(from)
    }
  }
}
function applyCommitted() {
  while (lastApplied < commitIndex) io.apply(++lastApplied, log[lastApplied - 1].command)
}
function onCommand(command) {
  log.push({ term: currentTerm, command })
  save() // own entry
  broadcast()
}
function state() {
  return { role, term: currentTerm, log }
}

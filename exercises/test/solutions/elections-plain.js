// Leader election alone: no log, and no clients.
let { term = 0, vote = null } = io.saved ?? {}
let role = 'follower'
let votes = new Set()
const size = io.peers.length + 1
const save = () => io.persist({ term, vote })
const wait = () => io.setTimer('election', 150 + Math.random() * 150)
const tell = (type) => io.peers.forEach((peer) => io.send(peer, { type, term }))
wait()

function state() {
  return { role, term }
}

function beat() {
  tell('Heartbeat')
  io.setTimer('beat', 50)
}

function onTimer(name) {
  if (name === 'beat') return role === 'leader' && beat()
  wait()
  if (role === 'leader') return
  role = 'candidate'
  term += 1
  vote = io.id
  votes = new Set([io.id])
  save()
  tell('RequestVote')
}

function onMessage(from, m) {
  if (m.term > term) {
    term = m.term
    role = 'follower'
    vote = null
    save()
  }
  if (m.type === 'RequestVote') {
    const granted = m.term === term && (vote === null || vote === from)
    if (granted) {
      vote = from
      save()
      wait()
    }
    io.send(from, { type: 'VoteReply', term, granted })
  }
  if (m.type === 'VoteReply' && role === 'candidate' && m.term === term && m.granted) {
    votes.add(from)
    if (votes.size > size / 2) {
      role = 'leader'
      beat()
    }
  }
  if (m.type === 'Heartbeat') {
    if (m.term === term) {
      role = 'follower'
      wait()
    }
    io.send(from, { type: 'HeartbeatReply', term })
  }
}

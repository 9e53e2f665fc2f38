// The states of Tanenbaum and van Steen. A READY participant asks everybody, every 100 ms.
const log = io.saved ?? {}
const votes = {}
const write = (tx, state, change = log[tx]?.change) => { log[tx] = { state, change }; io.persist(log) }
const stateOf = (tx) => log[tx]?.state ?? 'INIT'
const done = (tx) => ['COMMIT', 'ABORT'].includes(stateOf(tx))
const multicast = (type, tx) => io.peers.forEach((p) => io.send(p, { type, tx }))
function finish(tx, state) {
  write(tx, state)
  io.clearTimer(tx)
  io.decide(tx, state.toLowerCase(), log[tx].change)
  if (io.id === 'C') multicast('GLOBAL_' + state, tx)
}
for (const tx in log) {
  if (done(tx)) finish(tx, stateOf(tx))
  else if (stateOf(tx) === 'WAIT') finish(tx, 'ABORT')
  else io.setTimer(tx, 100)
}
function onBegin(tx) {
  write(tx, 'WAIT')
  votes[tx] = new Set()
  multicast('VOTE_REQUEST', tx)
  io.setTimer(tx, 500)
}
function onMessage(from, { type, tx }) {
  if (type === 'VOTE_REQUEST') {
    if (stateOf(tx) === 'INIT') {
      const change = io.prepare(tx)
      if (change === null) finish(tx, 'ABORT')
      else { write(tx, 'READY', change); io.setTimer(tx, 100) }
    }
    io.send(from, { type: stateOf(tx) === 'ABORT' ? 'VOTE_ABORT' : 'VOTE_COMMIT', tx })
  } else if (type === 'VOTE_COMMIT') {
    if (stateOf(tx) === 'WAIT' && votes[tx].add(from).size === io.peers.length) finish(tx, 'COMMIT')
  } else if (type === 'VOTE_ABORT') {
    if (stateOf(tx) === 'WAIT') finish(tx, 'ABORT')
  } else if (type === 'DECISION_REQUEST') {
    if (stateOf(tx) === 'INIT') finish(tx, 'ABORT')
    if (done(tx)) io.send(from, { type: 'GLOBAL_' + stateOf(tx), tx })
  } else if (!done(tx)) finish(tx, type.slice('GLOBAL_'.length))
}
function onTimer(tx) {
  if (io.id === 'C') return finish(tx, 'ABORT')
  multicast('DECISION_REQUEST', tx)
  io.setTimer(tx, 100) // ask again
}

// Presumed abort. The coordinator forgets a commit when all have acknowledged it.
const disk = io.saved ?? {}
const voting = new Map(), acks = new Map()
const save = () => io.persist(disk)
const coordinator = {
  recover(tx) { acks.set(tx, new Set()); io.decide(tx, 'commit'); this.timer(tx) },
  timer(tx) {
    if (!disk[tx]) return this.no(null, tx)
    for (const p of io.peers) if (!acks.get(tx).has(p)) io.send(p, { type: 'commit', tx })
    io.setTimer(tx, 400)
  },
  yes(from, tx) {
    if (voting.get(tx)?.add(from).size !== io.peers.length) return
    voting.delete(tx); disk[tx] = true; save(); this.recover(tx)
  },
  no(from, tx) {
    if (!voting.delete(tx)) return
    io.decide(tx, 'abort')
    for (const p of io.peers) io.send(p, { type: 'abort', tx })
  },
  ack(from, tx) {
    if (acks.get(tx)?.add(from).size !== io.peers.length) return
    acks.delete(tx); delete disk[tx]; save(); io.clearTimer(tx)
  },
  inquire(from, tx) {
    if (!voting.has(tx)) io.send(from, { type: disk[tx] ? 'commit' : 'abort', tx })
  },
}
const participant = {
  recover(tx) { this.timer(tx) },
  timer(tx) {
    if (disk[tx].outcome) return io.decide(tx, disk[tx].outcome, disk[tx].change)
    io.send('C', { type: 'inquire', tx }); io.setTimer(tx, 600)
  },
  prepare(from, tx) {
    if (!disk[tx]) {
      const change = io.prepare(tx)
      if (change === null) this.end(tx, 'abort')
      else { disk[tx] = { change }; save(); io.setTimer(tx, 600) }
    }
    io.send('C', { type: disk[tx].outcome === 'abort' ? 'no' : 'yes', tx })
  },
  end(tx, outcome) {
    if (disk[tx]?.outcome) return
    disk[tx] = { ...disk[tx], outcome }; save()
    io.decide(tx, outcome, disk[tx].change); io.clearTimer(tx)
  },
  commit(from, tx) { this.end(tx, 'commit'); io.send('C', { type: 'ack', tx }) },
  abort(from, tx) { this.end(tx, 'abort') },
}
const me = io.id === 'C' ? coordinator : participant
for (const tx of Object.keys(disk)) me.recover(tx)
function onBegin(tx) {
  voting.set(tx, new Set())
  for (const p of io.peers) io.send(p, { type: 'prepare', tx })
  io.setTimer(tx, 400)
}
function onMessage(from, m) { me[m.type](from, m.tx) }
function onTimer(tx) { me.timer(tx) }

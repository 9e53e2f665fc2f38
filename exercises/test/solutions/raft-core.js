// An adapter for the Raft core of this project. The test puts RaftNode into globalThis.
const bytes = new Uint8Array(1)
const [slim, full] = [({ index, term, command }) => ({ index, term, command }), (e) => ({ ...e, data: bytes, encoded: bytes })]
const mapped = (m, how) => (m.entries ? { ...m, entries: m.entries.map(how) } : m)
const commandOf = ({ command }) => (command === 'NOOP' || command === 'CONFIG' ? null : command)
const disk = io.saved ?? { hardState: null, entries: [] }
const voters = [io.id, ...io.peers].sort().map((address) => ({ id: Number(address[1]), address }))
const node = new RaftNode(
  { id: Number(io.id[1]), random: Math.random, encodeEntry: () => bytes },
  { ...mapped(disk, full), snapshot: null, initialConfiguration: { voters, learners: [] } },
)
const send = (m) => io.send('n' + m.to, mapped(m, slim))
function step(input) {
  node.step(input)
  for (let ready; (ready = node.ready()); ) {
    const { save, apply } = ready
    ready.sendNow.forEach(send)
    if (save) {
      disk.hardState = save.hardState ?? disk.hardState
      disk.entries = [...disk.entries.filter((e) => e.index < (save.truncateFrom ?? Infinity)), ...save.entries.map(slim)]
      io.persist(disk)
      node.step({ kind: 'saved', id: save.id })
    }
    ready.send.forEach(send)
    for (const entry of apply) io.apply(entry.index, commandOf(entry))
    if (apply.length > 0) node.step({ kind: 'applied', index: apply.at(-1).index })
  }
}
io.setTimer('tick', 10)
const onTimer = () => { io.setTimer('tick', 10); step({ kind: 'tick' }) }
const onMessage = (_, m) => step({ kind: 'receive', message: mapped(m, full) })
const onCommand = (command) => step({ kind: 'propose', requestId: 1, command, data: bytes })
function state() {
  const { role } = node.status()
  const log = disk.entries.map((e) => ({ term: e.term, command: commandOf(e) }))
  return { role: role === 'preCandidate' ? 'follower' : role, term: disk.hardState?.currentTerm ?? 0, log }
}

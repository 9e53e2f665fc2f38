import assert from 'node:assert/strict'
import { test } from 'node:test'
import { eventually } from '../../test/support/child.ts'
import { LogView } from './log-view.ts'

const ID = 'f3a6dbc0-c693-4e34-aa3a-2285bf7e932a'
const OTHER_ID = '00c92eba-e1ca-4a12-b70a-ba9333b30e8e'
const HEARTBEAT = 'Node 5 sends RPC AppendEntries to Node 1 · heartbeat'
const ACK = 'Phase Decision of Node grpc-node1 sends RPC Ack to Phase Decision of Node http-node1'

function open({ isTerminal = true, columns = 100 } = {}) {
  const printed: string[] = []
  const line = (text: string) => void printed.push(text)
  const view = new LogView({ isTerminal, columns, line, colored: (text) => text }, [
    'raft-node5',
    'grpc-node1',
  ])
  const log = (message: string, { second = '38.704', level = 'INFO ', node = 'raft-node5' } = {}) =>
    view.node(node, `2026-12-30T13:19:${second}Z ${level} ${message}`)
  const shown = () => {
    view.flush()
    return printed.splice(0)
  }
  return { view, log, shown, printed }
}

test('terminal: a pipe gets every line at once, with its whole prefix and id', () => {
  const { log, printed } = open({ isTerminal: false })
  log(HEARTBEAT)
  log(`${ACK} · ${ID}`, { node: 'grpc-node1' })
  assert.deepEqual(printed, [
    `raft-node5 | 2026-12-30T13:19:38.704Z INFO  ${HEARTBEAT}`,
    `grpc-node1 | 2026-12-30T13:19:38.704Z INFO  ${ACK} · ${ID}`,
  ])
})

test('terminal: heartbeats and housekeeping are counted, and shown on request; warnings are always shown', () => {
  const { view, log, shown } = open()
  log(HEARTBEAT)
  for (const rpc of ['Position', 'Hello', 'Watch', 'ReadIndex'])
    log(`Node 5 runs RPC ${rpc} called by Node 1`)
  log(HEARTBEAT, { level: 'WARN ' })
  log(`--- Starting 2PC Transaction ${ID} for RPC Hello · heartbeat ---`)
  assert.deepEqual(shown(), [
    `38.704 r5 WARN ${HEARTBEAT}`,
    '38.704 r5 --- Starting 2PC Transaction f3a6dbc0 for RPC Hello · heartbeat ---',
  ])
  assert.deepEqual(view.counts, { heartbeat: 1, housekeeping: 4 })
  view.showsAll = true
  log(HEARTBEAT)
  assert.deepEqual(shown(), [`38.704 r5 ${HEARTBEAT}`])
})

test('terminal: a ReadIndex is shown only after the read of a client', () => {
  const { log, shown } = open()
  log('Node 5 runs RPC GetQueue called by Node 0', { second: '10.000' })
  for (const second of ['10.002', '12.000'])
    log('Node 5 sends RPC ReadIndex to Node 1 · term 2', { second })
  assert.deepEqual(
    shown().map((line) => line.slice(0, 6)),
    ['10.000', '10.002'],
  )
})

test('terminal: JSON is folded too, but not shortened, and other text stays as it is', () => {
  const { view, shown } = open()
  const json = (details: string) =>
    JSON.stringify({ level: 30, time: 1, details, msg: 'Node 5 sends RPC AppendEntries to Node 1' })
  for (const text of [json('heartbeat'), json('term 2'), '{ no JSON']) view.node('raft-node5', text)
  assert.deepEqual(shown(), [`raft-node5 | ${json('term 2')}`, 'raft-node5 | { no JSON'])
})

test('terminal: a short id that would take a second row is left out, unless another transaction came between', () => {
  const { log, shown } = open()
  for (const id of [ID, ID, OTHER_ID, ID]) log(`${ACK} · ${id}`)
  assert.deepEqual(
    shown().map((line) => line.split(' · ')[1]),
    ['f3a6dbc0', undefined, '00c92eba', 'f3a6dbc0'],
  )
  const wide = open({ columns: 160 })
  for (const id of [ID, ID]) wide.log(`${ACK} · ${id}`)
  assert.equal(wide.shown()[1], `13:19:38.704 raft-node5 ${ACK} · f3a6dbc0`)
})

test('terminal: the lines of different nodes are printed in the order of their times', async () => {
  const { log, printed } = open()
  log('the decision', { second: '38.710' })
  log('the vote', { second: '38.705', node: 'grpc-node1' })
  await eventually('both are printed', (see) => see(printed).length === 2)
  assert.deepEqual(printed, ['38.705 g1 the vote', '38.710 r5 the decision'])
})

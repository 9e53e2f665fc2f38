// The test file of a user. installed-jest.slow.test.ts copies it into a project that has Jest and the package.
import assert from 'node:assert/strict'
import { promises as fs, mkdtempSync, readFileSync } from 'node:fs'
import { checkMachine, defineMachine, openRaft } from 'votelab/raft'

const { afterEach, test } = globalThis
const { jest } = import.meta
const peers = JSON.parse(readFileSync('peers.json', 'utf8'))
const EPOCH = new Date(0)

const opened = []
afterEach(async () => {
  await Promise.all(opened.splice(0).map((node) => node.close()))
  jest.useRealTimers()
})

async function open(machine, ids = [1], folder = mkdtempSync('data-')) {
  const members = Object.fromEntries(ids.map((id) => [id, peers[id]]))
  const options = (id) => ({ id, peers: members, dataDir: `${folder}/${id}`, machine })
  const nodes = await Promise.all(ids.map((id) => openRaft(options(id))))
  opened.push(...nodes)
  await Promise.all(nodes.map((node) => node.ready()))
  return nodes
}

function listOf(commands, more = {}) {
  const list = { initial: () => [], save: (items) => items, load: (rows) => rows }
  return defineMachine({ name: 'list', ...list, commands, ...more })
}

function errorOfFs() {
  try {
    readFileSync('missing')
  } catch (error) {
    return error
  }
}

jest.setTimeout(60_000)

for (const timers of ['real', 'fake']) {
  test(`three nodes start on new folders, and again on their data, with ${timers} timers`, async () => {
    if (timers === 'fake') jest.useFakeTimers({ advanceTimers: true, now: 0 })
    const machine = listOf({ push: (items, item) => items.push(item) })
    const folder = mkdtempSync('data-')
    const nodes = await open(machine, [1, 2, 3], folder)
    for (const node of nodes) await node.write('push', node.status().id)
    await Promise.all(nodes.map((node) => node.close()))
    for (const node of await open(machine, [1, 2, 3], folder)) {
      assert.equal(await node.read((items) => items.join()), '1,2,3')
    }
  })

  test(`checkMachine tells a clone from another value, with ${timers} timers`, () => {
    if (timers === 'fake') jest.useFakeTimers()
    const state = (n, since = new Date(0)) => ({
      list: [n],
      since,
      tags: new Set([{ n, since }]),
      byKey: new Map([[{ n }, [/a/]]]),
    })
    const check = (load) => {
      const initial = () => structuredClone(state(1, EPOCH))
      checkMachine(listOf({ keep() {} }, { initial, save: () => [], load }), [['keep']])
    }
    check(() => state(1))
    check(() => state(1, EPOCH))
    for (const [key, value] of Object.entries(state(2, new Date(1)))) {
      const message = new RegExp(`save and load .*state\\.${key}`)
      assert.throws(() => check(() => ({ ...state(1), [key]: value })), { message })
    }
  })
}

test('checkMachine notices a clock under fake timers', () => {
  jest.useFakeTimers()
  for (const clock of [() => Date.now(), () => performance.now(), () => process.hrtime.bigint()]) {
    const machine = listOf({ stamp: (items) => items.push(`${clock()}`) })
    assert.throws(() => checkMachine(machine, [['stamp']]), /it calls/)
  }
})

test('a command that returns a promise of node:fs is refused, and an error of node:fs keeps its text', async () => {
  const commands = { wait: () => fs.readFile('missing'), fail: () => readFileSync('missing') }
  const [node] = await open(listOf(commands))
  await assert.rejects(node.write('wait'), /threw: a command must not return a promise/)
  await assert.rejects(node.write('fail'), /threw: ENOENT/)
})

test('a row may hold a cloned Set that load rebuilds, but no error of node:fs', async () => {
  const commands = {
    tag: (items) => items.push({ tags: structuredClone(new Set([1])) }),
    fail: (items) => items.push({ error: errorOfFs() }),
  }
  const load = (rows) => rows.map((row) => ({ ...row, tags: new Set([1]) }))
  const [node] = await open(listOf(commands, { load }))
  await node.write('tag')
  await node.backup('list.backup')
  await node.write('fail')
  await assert.rejects(node.backup('list.backup'), /row\.error is an Error/)
})

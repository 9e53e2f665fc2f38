import assert from 'node:assert/strict'
import { Readable } from 'node:stream'
import { test } from 'node:test'
import type { AnyMachine } from '../machine/machine.ts'
import { Warnings } from '../machine/warnings.ts'
import { BATCH, encodeRegistration, encodeWrites, RETRY } from './batch.ts'
import { MAX_SESSIONS, Replica } from './replica.ts'

type Notes = Map<string, string[]>

const machine = {
  name: 'notes',
  initial: () => new Map(),
  commands: {
    note(notes: Notes, text: string) {
      if (!notes.has('all')) notes.set('all', [])
      notes.get('all')?.push(text)
      return notes.get('all')
    },
  },
  save: (notes: Notes) => notes.entries(),
  load: (rows: [string, string[]][]) => new Map(rows),
} as unknown as AnyMachine

function apply(replica: Replica, data: Uint8Array, command = BATCH) {
  return replica.apply({ term: 1, index: 1, command, data, encoded: data })
}
const registration = (client: string) =>
  encodeRegistration({ client, request: 1, node: 1, commands: ['note'] })
const notes = (request: number, ...texts: string[]) =>
  encodeWrites(
    'a',
    request,
    texts.map((text) => JSON.stringify(['note', text])),
  )
const notesOf = ({ state }: Replica) => (state as Notes).get('all')

function registered(of = machine): Replica {
  const replica = new Replica(of)
  apply(replica, registration('a'))
  return replica
}

test('Replica: a retried batch of commands is not applied again, and returns each command’s original result', () => {
  const replica = registered()
  const results = ['[["x"]]', '[["x","y"]]']
  assert.deepEqual(apply(replica, notes(2, 'x', 'y')), results)
  assert.deepEqual(apply(replica, notes(2, 'x', 'y'), RETRY), results)
  assert.deepEqual(notesOf(replica), ['x', 'y'])
})

test('Replica: a client’s delayed batch of commands is not applied once a batch with a higher request number has been', () => {
  const replica = registered()
  apply(replica, notes(3, 'later'))
  assert.throws(() => replica.respond(apply(replica, notes(2, 'late'))), {
    code: 'OUTCOME_UNKNOWN',
  })
  assert.deepEqual(notesOf(replica), ['later'])
})

test('Replica: after a client’s session is evicted, neither its new requests nor its retries are applied', () => {
  const replica = registered()
  const others = (count: number) => {
    for (let at = 0; at < count; at++) apply(replica, registration(`${count}-${at}`))
  }
  others(MAX_SESSIONS - 1)
  assert.deepEqual(apply(replica, notes(2, 'x')), ['[["x"]]'])
  others(MAX_SESSIONS)
  assert.equal(apply(replica, notes(2, 'x'), RETRY), null)
  assert.equal(apply(replica, notes(3, 'y')), 'noSession')
  assert.deepEqual(notesOf(replica), ['x'])
})

test('Replica: restoring a snapshot, even byte by byte, gives the state and client sessions from when it was taken', async () => {
  const replica = registered()
  const texts = ['line\nbreak', '€😀\u2028', '\ud800']
  const results = apply(replica, notes(2, ...texts))
  const hash = replica.stateHash()
  const snapshot = [...replica.snapshot()]
  apply(replica, notes(3, 'after'))

  const other = new Replica(machine)
  await other.restore(Readable.from([...Buffer.concat(snapshot)].map((byte) => Buffer.of(byte))))
  assert.deepEqual(notesOf(other), texts)
  assert.equal(other.stateHash(), hash)
  assert.deepEqual([other.lacks(1, 'note'), other.lacks(1, 'newer')], [false, true])
  assert.deepEqual(apply(other, notes(2, ...texts), RETRY), results)
  assert.deepEqual(notesOf(other), texts)
})

test('Replica: restoring a corrupt snapshot fails with the checksum error rather than a JSON parse error', async () => {
  async function* damaged() {
    yield Buffer.from('{"form\n')
    throw new Error('its checksum does not match')
  }
  await assert.rejects(new Replica(machine).restore(damaged()), /checksum/)
})

test('the hash used to compare replicas differs if a command returns different results, but not if it throws different error messages', () => {
  const hashWith = (note: () => unknown) => {
    const replica = registered({ ...machine, commands: { note } })
    apply(replica, notes(2, 'x'))
    return replica.stateHash()
  }
  const throwing = (text: string) => hashWith(() => assert.fail(text))
  assert.notEqual(
    hashWith(() => 1),
    hashWith(() => 2),
  )
  assert.equal(throwing('one'), throwing('other'))
})

test('Replica: if a batch contains a command that the state machine does not define, none of its commands is applied', () => {
  const replica = registered()
  const data = encodeWrites('a', 2, ['["note","x"]', '["toString"]'])
  assert.throws(() => apply(replica, data), /holds the command "toString"/)
  assert.equal(notesOf(replica), undefined)
})

test('Replica: the leader’s check before proposing rejects a malformed batch of commands with INVALID_ARGUMENT', () => {
  const check = (text: string | Uint8Array, command = BATCH) =>
    new Replica(machine).check({
      command,
      data: Buffer.from(text),
      triedFrom: 0,
      method: 'Write',
      brief: false,
    })
  check(notes(2, 'x'))
  check(registration('a'))
  assert.throws(() => check(notes(2, 'x'), 'OTHER'), { code: 'INVALID_ARGUMENT' })
  const session = '"client":"a","request":2'
  const wrong = ['', 'null', '{}', `{${session}}`, `{${session},"writes":[1]}`]
  for (const text of [...wrong, `{${session},"writes":1,"node":1,"commands":[]}`]) {
    assert.throws(() => check(text), { code: 'INVALID_ARGUMENT' }, text)
  }
})

test('Replica: after a code downgrade, restoring a snapshot logs an error if its state was changed by a command that the old code lacks', async () => {
  const told: string[] = []
  const rolledBack = async (chunks: Iterable<Uint8Array>): Promise<Replica> => {
    const warnings = new Warnings((text, level) => told.push(`${level} ${text.slice(0, 18)}`))
    const older = new Replica({ ...machine, commands: { other: () => 1 } }, warnings)
    await older.restore(Readable.from([...chunks]))
    return older
  }
  const replica = registered()
  await rolledBack(replica.snapshot())
  assert.equal(told.length, 0, 'the command has not run yet')
  apply(replica, notes(2, 'x'))
  const older = await rolledBack(replica.snapshot())
  await rolledBack(older.snapshot())
  await rolledBack(older.backup())
  assert.deepEqual(told, Array(3).fill('error The command "note"'))
  assert.equal(older.stateHash(), replica.stateHash())
})

test('Replica: a machine that lacks a used command refuses a snapshot only if it passes over rows, and only then is it asked to save', async (context) => {
  const replica = registered({ ...machine, save: (state) => [...(state as Notes), ['more', []]] })
  apply(replica, notes(2, 'x'))
  const restored = async (changes: Partial<AnyMachine>): Promise<number> => {
    const save = context.mock.fn(machine.save)
    await new Replica({ ...machine, ...changes, save }).restore(Readable.from(replica.snapshot()))
    return save.mock.callCount()
  }
  const commands = { other: () => 1 }
  const passesOver = (rows: unknown[]) => machine.load(rows.splice(0).slice(1))
  assert.deepEqual([await restored({ commands }), await restored({ load: passesOver })], [1, 0])
  await assert.rejects(restored({ commands, load: passesOver }), /"note".* only 1 of the 2 rows/)
})

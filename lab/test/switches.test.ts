import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { RaftNode } from '../../music-raft/raft/node.ts'
import { Coordinator } from '../../picture-2pc/protocol/coordinator.ts'
import { Participant } from '../../picture-2pc/protocol/participant.ts'
import { mutations } from '../bugs/all.ts'
import { patched } from '../bugs/mutation.ts'
import { commitCourse } from '../commit/course.ts'
import { freePlay } from '../lessons/all.ts'
import { raftCourse } from '../raft/course.ts'
import { HASTY, replicatedCourse } from '../replicated/course.ts'
import { makeSwitches } from '../switches.ts'

const read = (path: string) => readFileSync(join(import.meta.dirname, '../..', path), 'utf8')
const { patches, warning } = makeSwitches(read)

test('the lab has a switch for every rule that a lesson turns off', () => {
  assert.equal(warning, null)
  assert.notEqual(patches.size, 0)
})

test('an edit of any line that a switch patches leaves that switch out, with a warning of one line', () => {
  for (const { id, edits } of mutations.filter(({ id }) => patches.has(id))) {
    for (const edit of edits) {
      const after = makeSwitches((path) =>
        path.replace(/js$/, 'ts') === edit.module
          ? patched(read(path), { ...edit, replace: 'edited' })
          : read(path),
      )
      assert.equal(after.patches.has(id), false, id)
      assert.match(after.warning ?? '', /^Warning: .*$/)
      for (const each of patches.keys()) {
        assert.equal(after.warning?.includes(`(${each} `), !after.patches.has(each), each)
      }
    }
  }
})

test('a course never runs the correct core in place of a missing bug', () => {
  const cores = { RaftNode, Coordinator, Participant }
  const raft = raftCourse(RaftNode, { kept: RaftNode })
  const commit = commitCourse(cores, {
    Coordinator: { kept: Coordinator },
    Participant: { kept: Participant },
  })
  for (const course of [raft, commit]) {
    assert.deepEqual(['kept', 'lost'].map(course.hasBug), [true, false])
  }
  assert.throws(() => raft.protocol(freePlay.raft, 'lost'), /no bug lost/)
  assert.throws(() => commit.protocol(freePlay.commit, 'lost'), /no bug lost/)
  assert(replicatedCourse(cores).hasBug(HASTY), 'this switch needs no patch')
})

// The rule of the disks: what the lab shows as on a disk survives a crash at that moment.
import assert from 'node:assert/strict'
import { participants, type Watched } from '../commit/queries.ts'
import { logLines } from '../commit/shelves.ts'
import type { RaftTypes } from '../raft/raft-process.ts'
import type { Course } from '../run/course.ts'
import type { Lesson } from '../run/lesson.ts'
import { Run } from '../run/run.ts'
import type { Name, Types } from '../world/process.ts'
import type { Recording } from '../world/recording.ts'

/** What the row of a node says about its disk, one claim in each string. */
type Claims<T extends Types> = (recording: Recording<T>, node: Name, at: number) => string[]

interface CommitRow {
  readonly records: readonly string[]
  readonly pictures: readonly string[] | undefined
  readonly locked: readonly string[] | undefined
}

export function commitRow(recording: Recording<Watched>, node: Name, at: number): CommitRow {
  const lines = logLines(recording, node, at)
  const view = participants(recording, at).find(({ name }) => name === node)?.view
  return {
    records: lines.flatMap(({ label, types }) => types.map((type) => `${label} ${type}`)),
    pictures: view?.pictures,
    locked: view?.lockedOnDisk,
  }
}

export function commitClaims(recording: Recording<Watched>, node: Name, at: number): string[] {
  const { records, pictures, locked } = commitRow(recording, node, at)
  return [...records, `pictures: ${pictures}`, `locked: ${locked}`]
}

export function raftClaims(recording: Recording<RaftTypes>, node: Name, at: number): string[] {
  const { log, committed } = recording.moment(node, at)?.view ?? assert.fail(node)
  const safe = log.filter(({ index }) => index <= committed)
  return [`log: ${JSON.stringify(log)}`, ...safe.map(({ index }) => `${index} is safe`)]
}

/** The milliseconds just before and after each change of a node. */
function momentsOf<T extends Types>({ world, lesson, now }: Run<T>): ReadonlySet<number> {
  const changes = [...world.recording.moments.values()].flat()
  const times = changes.flatMap(({ at }) => [Math.ceil(at) - 1, Math.ceil(at)])
  return new Set(times.filter((at) => at >= lesson.begin && at <= now))
}

/** Plays the run again up to each moment, and crashes all nodes there. No row and no menu may lose anything. */
export function assertSurvivesCrashes<T extends Types, L extends Lesson<T>>(
  course: Course<T, L>,
  run: Run<T>,
  claimsOf: Claims<T>,
): void {
  const lesson = run.lesson as L
  for (const at of momentsOf(run)) {
    const plan = { lesson, bug: run.bug, actions: run.actions.filter((each) => each.at <= at) }
    const crashed = new Run(plan, course.protocol(lesson, run.bug)).world
    for (const node of crashed.names) {
      crashed.act({ kind: 'crash', node, at })
      const where = `${lesson.id}, ${run.bug ?? 'no bug'}: ${node} at ${at}`
      // The row may gain an older transaction, because the crash removes the line of an unwritten abort.
      const after = claimsOf(crashed.recording, node, at)
      for (const claim of claimsOf(run.world.recording, node, at)) {
        assert(after.includes(claim), `${where}: the crash has undone “${claim}”`)
      }
      const menuOf = (recording: Recording<T>) => course.nodeDetails(node, recording, at).groups[0]
      assert.deepEqual(menuOf(run.world.recording), menuOf(crashed.recording), `${where}: the menu`)
    }
  }
}

/** At each index, all filled boxes of a run must hold the same entry. */
export function assertSafeEntriesAgree({ world, lesson }: Run<RaftTypes>): void {
  const terms = new Map<number, number>()
  for (const { at, view } of [...world.recording.moments.values()].flat()) {
    for (const { index, term } of view.log.filter((cell) => cell.index <= view.committed)) {
      assert.equal(term, terms.get(index) ?? term, `${lesson.id}: index ${index} at ${at}`)
      terms.set(index, term)
    }
  }
}

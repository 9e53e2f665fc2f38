import assert from 'node:assert/strict'
import type { ParticipantSnapshot } from '../../protocol/participant-state.ts'
import { asNewBeginning } from '../execute-participant.ts'
import { type Copy, NEW_LOG_BYTES, type Work } from '../plan-parts.ts'
import { COORDINATOR, participantCore } from './cores.ts'
import { DISK_BYTES, type Interned, intern, MB, OLD } from './disks.ts'
import {
  bytesOf,
  change,
  EMPTY,
  type ModelNode,
  nodeOf,
  nodesOf,
  picturesIn,
  remembered,
  settle,
  type World,
} from './model.ts'
import type { Place } from './model-survey.ts'

const NEW_LOG = { log: '', position: 0, incarnations: [] }

/** What `execute` does to a stopped node. */
export function carryOut(world: World, place: Place, name: string, work: Work): World {
  const node = nodeOf(world, name)
  assert(node.process === 'stopped' && node.isWritable, 'the repair cannot write to the disk')
  const written = (changes: Partial<ModelNode>, bytes: number) => {
    assert(bytes <= node.freeBytes, 'the disk runs full during the repair')
    return change(world, name, {
      disk: 'sound',
      isSaved: false,
      under: null,
      freeBytes: node.freeBytes - bytes,
      ...changes,
    })
  }
  switch (work.do) {
    case 'copy': {
      const state = copyOf(world, place, name, work)
      const files = filesFor(world, place, name, picturesIn(state))
      return written(
        { state, files },
        NEW_LOG_BYTES + bytesOf(files) - bytesOf(files.filter((each) => node.files.includes(each))),
      )
    }
    case 'mend': {
      const found = filesFor(world, place, name, work.pictures)
      return written({ files: [...node.files, ...found].sort() }, bytesOf(found))
    }
    case 'continue-log':
      assert(node.isSaved, 'there is no saved state')
      return written({}, NEW_LOG_BYTES)
    case 'new-log': {
      const core = { lineage: NEW_LOG, lastCommits: [], unfinished: [] }
      return written({ state: intern({ core, requests: [] }) }, NEW_LOG_BYTES)
    }
    default:
      assert.fail(`nothing in the model needs ${work.do}`)
  }
}

function copyOf(
  world: World,
  place: Place,
  name: string,
  work: Copy,
): Interned<ParticipantSnapshot> {
  const [own, source] = [name, work.source].map((wanted) =>
    world.participants.find((each) => each.name === wanted),
  )
  if (source !== undefined) {
    const isOnDisk =
      (place === null || source === own) && (source.disk === 'sound' || source.isSaved)
    assert(source.state !== null && (answers(source) || isOnDisk), 'the source cannot be read')
  }
  const key = `${source?.state?.id} ${work.isNewBeginning || work.keepsOwnPictures ? `${own?.id} ${work.isNewBeginning} ${work.keepsOwnPictures}` : ''}`
  return remembered(copies, key, () => intern(newState(name, own, source, work)))
}

const copies = new Map<string, Interned<ParticipantSnapshot>>()

type Participant = World['participants'][number] | undefined

function newState(
  name: string,
  own: Participant,
  source: Participant,
  work: Copy,
): ParticipantSnapshot {
  const state = source?.state?.value ?? participantCore(name, null).state.snapshot()
  const added = (work.keepsOwnPictures ? (own?.state?.value.pictures ?? []) : []).filter(
    ([each]) => own?.files.includes(each) && !picturesIn(source?.state ?? null).includes(each),
  )
  const whole = { ...state, pictures: [...state.pictures, ...added] }
  const begun = work.isNewBeginning ? asNewBeginning(whole, `begun by ${name} ${own?.logs}`) : whole
  return { ...begun, lineage: NEW_LOG, coordinators: [] }
}

function answers({ process, network }: ModelNode): boolean {
  return process === 'runs' && network !== 'cut-off'
}

/** Those of these pictures of which the repair finds a sound file. */
function filesFor(
  world: World,
  place: Place,
  name: string,
  wanted: readonly string[],
): readonly string[] {
  const readable = world.participants.filter(
    (each) => each.name === name || place === null || answers(each),
  )
  return wanted.filter((picture) => readable.some(({ files }) => files.includes(picture)))
}

/** The backup is as old as the old copies. */
export function restore(before: World): World {
  let world = before
  for (const { name } of nodesOf(before)) {
    const saved = OLD.participants.get(name)
    if (name === COORDINATOR || saved === undefined) {
      world = change(world, name, EMPTY)
      continue
    }
    const history = { id: 'backup', commits: 0 }
    const state = intern({
      ...saved.value,
      history,
      lineage: NEW_LOG,
      coordinators: [],
      committed: [],
    })
    const files = picturesIn(state)
    world = change(world, name, {
      disk: 'sound',
      state,
      files,
      freeBytes: DISK_BYTES - bytesOf(files),
    })
  }
  return world
}

/** A person does just what the sentence says. Null: the advice ends here, because no disk has these bytes. */
export function obey(before: World, text: string): World | null {
  if (text.startsWith('Upload again')) return null
  let world = before
  for (const node of nodesOf(before).filter(({ name }) => text.includes(name))) {
    world = change(world, node.name, mended(node, text))
  }
  return settle(world)
}

function mended({ network, freeBytes }: ModelNode, text: string): Partial<ModelNode> {
  const [, megabytes] = /^Free.* (\d+) MB/.exec(text) ?? []
  if (megabytes !== undefined) return { freeBytes: freeBytes + Number(megabytes) * MB }
  if (text.endsWith('writable.')) return { isWritable: true }
  if (text.includes('resume it')) return { process: 'runs' }
  if (text.endsWith('can reach each other.'))
    return network === 'cut-off' ? { network: 'sound' } : {}
  assert.match(text, /^Take load off/)
  return network === 'late' ? { network: 'sound' } : {}
}

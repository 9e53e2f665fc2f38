import type { Finding, Inventory } from '../../common/operator/maintenance.ts'
import type { Participants } from '../coordinator/participants.ts'
import type { Picture } from '../protocol/participant-records.ts'
import { toCodedError } from '../shell/reason.ts'
import { type ByteSource, bytesFrom } from './copy.ts'
import { snapshotOf } from './peers.ts'
import { count, some } from './words.ts'

/** This many pictures of one participant are checked at a time. */
const CONCURRENCY = 4

/** Reads these pictures, and returns the names of those whose bytes are damaged or gone. */
export async function damagedAmong(
  names: readonly string[],
  source: ByteSource,
  checked: (number: number) => void,
): Promise<readonly string[]> {
  const damaged: string[] = []
  const waiting = names.values()
  let done = 0
  const work = async () => {
    for (const name of waiting) {
      try {
        for await (const _ of source(name));
      } catch (error) {
        const { code } = toCodedError(error)
        if (code === 'DAMAGED_PICTURE') damaged.push(name)
        else if (code !== 'PICTURE_NOT_FOUND') throw error
      }
      done += 1
      checked(done)
    }
  }
  await Promise.all(Array.from({ length: CONCURRENCY }, work))
  return damaged.sort()
}

interface Checked {
  readonly name: string
  readonly pictures: ReadonlyMap<string, Picture>
  readonly damaged: ReadonlySet<string>
}

/** Checks every copy on these running participants against its checksum, and compares their lists. */
export async function verifyCopies(
  inventory: Inventory,
  peers: Participants,
  names: readonly string[],
): Promise<readonly Finding[]> {
  const failures: Finding[] = []
  const results = await Promise.all(
    peers.sources(names).map(async (source): Promise<Checked[]> => {
      const { name, client } = source
      try {
        const pictures = new Map((await snapshotOf(client)).pictures)
        const damaged = await damagedAmong([...pictures.keys()], bytesFrom(source), (done) =>
          inventory.progress(`checked ${done} of ${pictures.size} pictures on ${name}`),
        )
        return [{ name, pictures, damaged: new Set(damaged) }]
      } catch (error) {
        const text = `The pictures on ${name} could not be checked (${toCodedError(error).message}).`
        failures.push({
          severity: 'fault',
          code: 'not-verified',
          nodes: [name],
          text,
          next: [{ do: 'wait' }],
        })
        return []
      }
    }),
  )
  const all = results.flat()
  return [
    ...failures,
    ...all.flatMap((each) => [...badChecksumsOf(each, all)]),
    ...differences(all),
  ]
}

function* badChecksumsOf(
  { name, pictures, damaged }: Checked,
  all: readonly Checked[],
): Generator<Finding> {
  const hasSoundCopy = (filename: string) =>
    all.some(
      (other) =>
        !other.damaged.has(filename) &&
        other.pictures.get(filename)?.sha256 === pictures.get(filename)?.sha256,
    )
  const fault = { severity: 'fault', nodes: [name] } as const
  const mendable = [...damaged].filter(hasSoundCopy)
  const lost = [...damaged].filter((filename) => !hasSoundCopy(filename))
  if (mendable.length > 0) {
    const text = `${name} has ${count(mendable.length, 'picture')} with a bad checksum (${some(mendable)}).`
    yield { ...fault, code: 'bad-checksum', text, next: [{ do: 'repair', node: name }] }
  }
  if (lost.length > 0) {
    const text = `${name} has ${count(lost.length, 'picture')} with a bad checksum, of which no participant that answers has a sound copy.`
    const manual = `Upload again, for example from a backup, or delete: ${some(lost)}.`
    yield { ...fault, code: 'no-sound-copy', text, next: [{ do: 'manual', text: manual }] }
  }
}

function differences(all: readonly Checked[]): readonly Finding[] {
  const versionOf = (picture?: Picture) => `${picture?.sha256} ${picture?.likes}`
  const differing = [...new Set(all.flatMap(({ pictures }) => [...pictures.keys()]))].filter(
    (filename) => new Set(all.map(({ pictures }) => versionOf(pictures.get(filename)))).size > 1,
  )
  if (differing.length === 0) return []
  const text = `The participants differ in ${count(differing.length, 'picture')} (${some(differing.sort())}), as they do after a change on a single node or while clients work.`
  return [
    {
      severity: 'note',
      code: 'participants-differ',
      nodes: all.map(({ name }) => name),
      text,
      next: [],
    },
  ]
}

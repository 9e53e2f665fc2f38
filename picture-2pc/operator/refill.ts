import { type DataDirectory, openDataDirectory } from '../../common/disk/data-directory.ts'
import { CorruptLog } from '../../common/disk/storage-errors.ts'
import type { Inventory } from '../../common/operator/maintenance.ts'
import type { ParticipantEnvironment } from '../participant/config.ts'
import { ownerOf } from '../shell/storage/disk.ts'
import { type AssessedParticipant, assess, INCOMPLETE } from './assessment.ts'
import { copyParticipant } from './execute-participant.ts'
import { planCopy } from './plan-participant.ts'
import { survey } from './survey.ts'
import { some } from './words.ts'

/** What the operator has asked for. */
export interface RefillOptions {
  /** The participant to copy from. Null: the best source, among those that answer and lack nothing. */
  readonly from: string | null
  /** If false, nothing is changed. */
  readonly understood: boolean
}

/** Copies everything that another participant holds to the disk of this one, which is not running. */
export async function refill(
  config: ParticipantEnvironment,
  { from, understood }: RefillOptions,
  out: (text: string) => void,
): Promise<void> {
  const { NODE_NAME: name, DATA_DIR } = config
  const lock = () => openDataDirectory(DATA_DIR, `the refilling of Node ${name}`)
  // The survey would take this lock for that of a running node, so it is taken again afterwards.
  const directory = await checkOwner(await lock(), name)
  const inventory = inventoryOf(config, directory)
  const cluster = assess(await survey(inventory, { verify: understood && [name] }))
  await using _locked = await lock()
  const own = cluster.participants.find((each) => each.name === name)
  const others = cluster.sources.filter((each) => each !== own)
  const silent = cluster.participants.filter((each) => each !== own && each.content === null)
  for (const each of [...silent, ...others]) out(`${each.name}  ${lineAbout(each)}\n`)
  const source = others.find((each) => (from === null ? each.isComplete : each.name === from))
  if (own === undefined || source === undefined) {
    const why =
      from === null
        ? 'no other participant that answers has all pictures'
        : `${from} does not answer`
    throw new Error(
      `Nothing can be copied, because ${why}. For the way out, run: votelab repair ${name}`,
    )
  }
  out(
    `\n${name} gets everything that ${source.name} holds. Pictures and likes that only ${name} had are not copied.\n`,
  )
  const { work, losses } = planCopy(cluster, own, source)
  for (const loss of losses) out(`${loss}\n`)
  if (!understood) {
    out('Nothing was changed. To copy, add --i-understand. Do not start the node meanwhile.\n')
    return
  }
  const target = { inventory, participants: cluster.participants, name, directory }
  const { pictures, kept } = await copyParticipant(
    target,
    { ...work, keepsOwnPictures: false },
    (damaged) => {
      if (damaged.length === 0) return
      throw new Error(
        `No participant has a sound copy of ${some(damaged)}. To copy the rest, run: votelab repair ${name}`,
      )
    },
  )
  if (kept !== null) out(`What was on the disk is now in ${kept}.\n`)
  out(`${pictures} pictures were copied. You can start the node now.\n`)
}

/** Closes the directory, and returns its path. A corrupt disk does not say whose it is, and this command is for those. */
async function checkOwner(opened: DataDirectory, name: string): Promise<string> {
  await using data = opened
  await ownerOf(data.path, name).catch((error: unknown) => {
    if (!(error instanceof CorruptLog)) throw error
  })
  return data.path
}

/** The settings of a participant do not say where the coordinator serves HTTP. So it is not asked. */
function inventoryOf(
  { NODE_NAME, COORDINATORS, PEERS }: ParticipantEnvironment,
  directory: string,
): Inventory {
  const elsewhere = [...COORDINATORS.slice(0, 1), ...PEERS.filter(({ name }) => name !== NODE_NAME)]
  const unknown = { http: null, exitCode: null }
  const nodes = [
    ...elsewhere.map(({ name, address }) => ({ ...unknown, name, grpc: address, env: null })),
    {
      ...unknown,
      name: NODE_NAME,
      grpc: 'localhost:0',
      env: { DATA_DIR: directory },
      hasProcess: false,
    },
  ]
  return { nodes, progress: () => undefined }
}

function lineAbout({ content, silence, incomplete }: AssessedParticipant): string {
  if (content === null) return `does not answer: ${silence}`
  const note = incomplete === null ? '' : `, but its disk ${INCOMPLETE[incomplete]}`
  return `${content.pictures} pictures, ${content.inDoubt} transactions in doubt${note}`
}

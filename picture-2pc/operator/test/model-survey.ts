import type { DataSummary } from '../../../common/operator/guard.ts'
import type { CoordinatorSnapshot } from '../../coordinator/driver.ts'
import { MIN_FREE_BYTES } from '../../participant/status.ts'
import type { ParticipantSnapshot } from '../../protocol/participant-state.ts'
import { summarizeContent, summarizeLog } from '../data-summary.ts'
import {
  type ClusterDescription,
  ContentCounter,
  type CoordinatorDescription,
  type DiskCondition,
  describeLog,
  type NodeDescription,
  type ParticipantDescription,
  type ProcessState,
} from '../description.ts'
import { COORDINATOR } from './cores.ts'
import { loggedBy, type ModelNode, picturesIn, reachable, remembered, type World } from './model.ts'

/** The node in whose container the operator is. Null: all disks are on the operator's machine. */
export type Place = string | null

/** What a survey would see. `verify` is that of the real survey. */
export function surveyOf(
  world: World,
  place: Place,
  verify: boolean | readonly string[],
): ClusterDescription {
  const verifies = (name: string) => (typeof verify === 'boolean' ? verify : verify.includes(name))
  const { coordinator, handshake } = world
  const listsPictures = world.participants.some(({ name }) => verifies(name))
  const view = (node: ModelNode) =>
    `${node.id} ${(place ?? node.name) === node.name} ${verifies(node.name)}`
  const network = world.participants.map(({ process, network }) =>
    process === 'runs' ? network : '',
  )
  return {
    coordinator: remembered(coordinators, `${view(coordinator)} ${handshake.id} ${network}`, () =>
      describeCoordinator(world, place, verifies(COORDINATOR)),
    ),
    participants: world.participants.map((each) =>
      remembered(participants, `${view(each)} ${listsPictures}`, () =>
        describeParticipant(each, place, verifies(each.name), listsPictures),
      ),
    ),
  }
}

const coordinators = new Map<string, CoordinatorDescription>()
const participants = new Map<string, ParticipantDescription>()

function describeCoordinator(
  world: World,
  place: Place,
  verifies: boolean,
): CoordinatorDescription {
  const { coordinator, participants } = world
  const own = describeNode(coordinator, place, verifies)
  const connected = reachable(world)
  const { isFenced, isAccepted } = world.handshake.value
  const handshake = {
    isFenced,
    isAccepted: isAccepted && connected.length === participants.length,
    unconnected: participants.filter((each) => !connected.includes(each)).map(({ name }) => name),
    slow: connected.filter(({ network }) => network === 'late').map(({ name }) => name),
  }
  return {
    ...own,
    log:
      coordinator.state && canSeeState(coordinator, own)
        ? describeLog(coordinator.state.value)
        : null,
    handshake: own.process === 'answers' ? handshake : null,
  }
}

function canSeeState(
  { disk, isSaved }: ModelNode,
  { process, directory }: NodeDescription,
): boolean {
  return process === 'answers' || (directory !== null && (disk === 'sound' || isSaved))
}

/** What the guard reads. */
export function summarizeModelDisk(node: ModelNode): DataSummary | null {
  const state = loggedBy(node)?.value
  if (state === undefined) return null
  return node.name === COORDINATOR
    ? summarizeLog(describeLog(state as CoordinatorSnapshot))
    : summarizeContent(new ContentCounter().describe(node.name, state as ParticipantSnapshot))
}

function processOf({ name, process, network }: ModelNode, isLocal: boolean): ProcessState {
  if (process === 'stopped') return isLocal ? 'stopped' : 'unknown'
  if (process === 'hangs') return 'hangs'
  // The coordinator is asked over HTTP, which is not cut.
  if (network !== 'cut-off' || name === COORDINATOR) return 'answers'
  return isLocal ? 'unreachable' : 'unknown'
}

function describeNode(node: ModelNode, place: Place, verifies: boolean): NodeDescription {
  const { name, isWritable, freeBytes } = node
  const isLocal = place === null || place === name
  const process = processOf(node, isLocal)
  const answers = process === 'answers'
  let condition: DiskCondition = node.disk
  if (answers && condition === 'damaged' && !verifies) condition = 'sound'
  if (!answers && node.isSaved) condition = 'saved'
  const disk = answers || isLocal ? { condition, detail: '', isWritable, freeBytes } : null
  const replacedBy = isLocal && answers && node.under !== null ? summarizeModelDisk(node) : null
  return {
    name,
    ...(replacedBy && { replacedBy }),
    directory: isLocal ? `/data/${name}` : null,
    process,
    silence: '',
    disk,
    isFull: disk !== null && freeBytes < MIN_FREE_BYTES,
    build: answers ? '1' : null,
  }
}

function describeParticipant(
  node: ModelNode<ParticipantSnapshot>,
  place: Place,
  verifies: boolean,
  listsPictures: boolean,
): ParticipantDescription {
  const own = describeNode(node, place, verifies)
  const whole =
    node.state && canSeeState(node, own)
      ? new ContentCounter().describe(node.name, node.state.value)
      : null
  const content = whole && {
    ...whole,
    state: listsPictures ? whole.state : { ...whole.state, pictures: [] },
    damaged: listsPictures
      ? picturesIn(node.state).filter((name) => !node.files.includes(name))
      : [],
  }
  const files =
    verifies && own.disk !== null ? new Map(node.files.map((name) => [name, name])) : null
  return { ...own, content, files, lastingDoubts: [], freeRatio: null, certificateDaysLeft: null }
}

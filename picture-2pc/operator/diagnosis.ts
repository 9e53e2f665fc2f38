import { lossesOf } from '../../common/operator/guard.ts'
import type { Alternative, Finding, Step } from '../../common/operator/maintenance.ts'
import { type Assessed, type Assessment, isBlank, orphansIn, outrankedIn } from './assessment.ts'
import { runs } from './description.ts'
import { obstacleOf, planRepair, replacementAfter } from './plan.ts'
import { damagedPicturesOf, replaceByHand } from './plan-participant.ts'
import { hiddenNodes, ifGoneForGood, NO_ROOM, type Repair, stepsToHearFrom } from './plan-parts.ts'
import { fault, freeSpaceOn, upkeep } from './upkeep.ts'
import { count, listed, some } from './words.ts'

/**
 * The order in which faults are put right. Whatever loses nothing comes before any loss, and so does hearing from every
 * node. A repair is recommended by what its own plan says, so `doctor` and `repair` cannot disagree.
 */
const ORDER = [
  'save-memory',
  'start',
  'lossless-repair',
  'new-log',
  'start-after-new-log',
  'lossy-repair',
  'waiting-repair',
  'silent',
] as const

type Ordered = readonly [(typeof ORDER)[number], Finding]

/** What is wrong with the pictures' cluster, in the order in which it can be put right. */
export function diagnose(cluster: Assessment): readonly Finding[] {
  const { coordinator, participants, sources } = cluster
  const nodes = [coordinator, ...sources, ...participants.filter(({ content }) => content === null)]
  const outranked = outrankedIn(cluster)
  // Until their restart, these nodes tell of data that do not count.
  if (outranked.length > 0) {
    const text = `The disk of ${listed(outranked)} was mounted or put back after the start, and holds more than the running process (${outranked.at(-1)?.replacedBy?.text}).`
    const restart: Step = { do: 'restart', nodes: outranked.map(({ name }) => name) }
    return [fault('disk-not-read', outranked, text, [restart])]
  }
  const whole = wholeClusterFault(cluster)
  const ordered = (whole === null ? nodes : []).flatMap((node) => [...faultsOf(cluster, node)])
  return [
    ...(whole === null ? [] : [whole]),
    ...ORDER.flatMap((stage) => ordered.filter(([at]) => at === stage).map(([, each]) => each)),
    ...connections(cluster),
    ...transactions(cluster),
    ...upkeep(cluster),
    ...pictures(cluster),
  ]
}

/** A fault that only a backup mends. */
function wholeClusterFault(cluster: Assessment): Finding | null {
  const { coordinator, participants, isUsed, isAllLost } = cluster
  const all = [coordinator, ...participants]
  const names = all.map(({ name }) => name)
  const running = all.filter(({ process }) => process !== 'stopped').map(({ name }) => name)
  const start: Step = { do: 'start', nodes: names }
  const stop: Step[] = running.length === 0 ? [] : [{ do: 'stop', nodes: running }]
  const restore: Step[] = [...stop, { do: 'restore' }, start]
  const restoring = all.filter(({ disk }) => disk?.condition === 'restoring')
  if (restoring.length > 0) {
    const text = `The restore of a backup on ${listed(restoring)} is not finished.`
    return fault('restore-unfinished', restoring, text, restore)
  }
  const isWithoutData = participants.every(({ content, disk }) =>
    content === null
      ? disk?.condition === 'empty'
      : isBlank(content) && disk?.condition !== 'foreign',
  )
  // Once all nodes run, the loss of all disks looks like a first start.
  const isLost = isUsed ? isAllLost : all.some(({ disk }) => disk?.condition === 'empty')
  if (!isWithoutData || !isLost || all.some((each) => obstacleOf(each) !== null)) return null
  const text = 'No participant has any data, so only a backup has the pictures.'
  // Its log may stand in the way of the restore.
  if (coordinator.isHidden && coordinator.defect === null) {
    return fault('no-data', all, text, stepsToHearFrom(cluster, [coordinator]))
  }
  if (coordinator.defect !== null && coordinator.disk?.condition !== 'empty') {
    const plan = planRepair(cluster, coordinator.name, null)
    if (plan.kind === 'refusal') return fault('no-data', all, text, plan.next)
    // Only a repair that sees its disk can tell whether its memory must be saved.
    const mustRun = coordinator.directory === null ? runs(coordinator) : plan.savesState
    const keep = mustRun ? ({ keepRunning: true } as const) : {}
    return fault('no-data', all, text, [{ do: 'repair', node: coordinator.name, ...keep }])
  }
  const beginEmpty: Step = isUsed ? { do: 'repair', node: participants[0]?.name ?? '' } : start
  const when = 'Only if there is no backup, to begin without pictures'
  return fault('no-data', all, text, restore, [{ when, steps: [beginEmpty] }])
}

function* faultsOf(cluster: Assessment, node: Assessed): Generator<Ordered> {
  const { name, process, disk } = node
  // Until some node shows that the cluster is not new, an empty disk only needs a start.
  const defect = !cluster.isUsed && disk?.condition === 'empty' ? null : node.defect
  const start: Step[] =
    process === 'stopped' && defect === null ? [{ do: 'start', nodes: [name] }] : []
  const obstacle = obstacleOf(node)
  if (obstacle !== null) {
    yield ['start', fault(obstacle.code, [node], obstacle.text, [obstacle.step, ...start])]
  } else if (defect !== null) {
    const [stage, finding] = repairOf(
      cluster,
      node,
      defect.code,
      `The disk of ${name} ${defect.why}.`,
    )
    // A repair in another container does not see the disk that is here, and so may have to name a loss.
    const mustWait =
      node.directory === null &&
      [cluster.coordinator, ...cluster.participants].some(
        (each) => each.directory !== null && each.process !== 'answers',
      )
    yield [mustWait ? 'waiting-repair' : stage, finding]
  } else if (process === 'stopped') {
    const { coordinator } = cluster
    // A coordinator on the wrong disk may make this node stop again.
    const isTooEarly = coordinator.process === 'answers' && coordinator.defect !== null
    const steps = node.isFull ? [freeSpaceOn(node), ...start] : start
    const text = `${name} is down${node.isFull ? ' and its disk is full' : ''}, so nothing can commit.`
    yield [isTooEarly ? 'start-after-new-log' : 'start', fault('node-down', [node], text, steps)]
  } else if (process !== 'answers') {
    yield silenceOf(cluster, node)
  } else if (node === cluster.coordinator && cluster.coordinator.handshake?.isFenced) {
    const text = `${name} has the right disk, but a participant with a wrong disk has fenced it.`
    const restart = fault('coordinator-stale', [node], text, [{ do: 'restart', nodes: [name] }])
    const isStillThere = cluster.participants.some(({ incomplete }) => incomplete === 'foreign')
    yield [isStillThere ? 'waiting-repair' : 'start', restart]
  }
}

/** For a node that does not answer, and has no known defect. */
function silenceOf(cluster: Assessment, node: Assessed): Ordered {
  const { name, process, silence, directory } = node
  const next = stepsToHearFrom(cluster, directory === null ? hiddenElsewhere(cluster) : [node])
  if (process === 'unknown') {
    const text = `${name} does not answer (${silence}), so nothing can commit.`
    return ['silent', fault('node-down', [node], text, next)]
  }
  const what = process === 'hangs' ? 'does not answer' : 'is still starting or cannot be reached'
  const restart: Alternative[] =
    process === 'unreachable' && directory !== null
      ? [
          {
            when: 'If the network is in order and this stays so',
            steps: [{ do: 'restart', nodes: [name] }],
          },
        ]
      : []
  const text = `${name} runs, but ${what} (${silence}).`
  return [
    directory === null ? 'silent' : 'start',
    fault('node-not-answering', [node], text, next, restart),
  ]
}

function hiddenElsewhere(cluster: Assessment): readonly Assessed[] {
  return hiddenNodes(cluster).filter(({ directory }) => directory === null)
}

function repairOf(cluster: Assessment, node: Assessed, code: string, text: string): Ordered {
  const plan = planRepair(cluster, node.name, null)
  if (plan.kind === 'refusal') {
    const finding = fault(plan.code, [node], plan.text, plan.next, plan.alternatives)
    return [plan.code === NO_ROOM ? 'new-log' : 'waiting-repair', finding]
  }
  const step: Step = {
    do: 'repair',
    node: node.name,
    ...(plan.savesState && { keepRunning: true }),
  }
  if (plan.losses.length === 0) {
    const finding = fault(code, [node], text, [step], otherDisk(cluster, node, plan))
    return [plan.savesState ? 'save-memory' : 'lossless-repair', finding]
  }
  // No participant has what the coordinator has lost, so only its own silence matters for it.
  const isCoordinator = node === cluster.coordinator
  const hidden = hiddenNodes(cluster).filter((each) => !isCoordinator || each === node)
  const stage = isCoordinator ? 'new-log' : 'lossy-repair'
  if (hidden.length === 0) return [stage, fault(code, [node], text, [step], otherCluster(cluster))]
  const next = stepsToHearFrom(cluster, hidden)
  const why = `${text} A repair may lose data while ${listed(hidden)} cannot be asked.`
  return [stage, fault(code, [node], why, next, [ifGoneForGood(hidden, step)])]
}

/** The way to go on with a disk that has taken the place of a running node's files, if a repair would give it up. */
function otherDisk(
  cluster: Assessment,
  { name, replacedBy }: Assessed,
  { work }: Repair,
): readonly Alternative[] {
  const replacement = replacementAfter(cluster, work)
  if (!replacedBy || !replacement || lossesOf(name, replacedBy, replacement).length === 0) return []
  const when = `If the present disk (${replacedBy.text}) is right, and the memory of ${name} may be lost`
  return [{ when, steps: [{ do: 'restart', nodes: [name] }] }]
}

/** The way to go on with the cluster that less speaks for. */
function otherCluster({ rivals, sources }: Assessment): readonly Alternative[] {
  const [rival] = rivals
  if (rival === undefined) return []
  const others = sources.filter(({ content }) => content.history?.id !== rival.content.history?.id)
  const steps = [...(rival.process === 'answers' ? [] : [rival]), ...others].map(
    ({ name }): Step => ({ do: 'repair', node: name, from: rival.name }),
  )
  return [{ when: `Only if ${rival.name} has the disk of the right cluster`, steps }]
}

/** What the coordinator says about participants that answer from here. */
function* connections({ coordinator, participants }: Assessment): Generator<Finding> {
  const { name, handshake } = coordinator
  if (handshake === null || handshake.isFenced) return
  const answering = participants.filter(({ process }) => process === 'answers')
  const unconnected = answering.filter((each) => handshake.unconnected.includes(each.name))
  // A node whose files are gone does not answer the coordinator's question either.
  const slow = answering.filter(
    (each) => each.defect === null && handshake.slow.includes(each.name),
  )
  const thenLook = (text: string): Step[] => [{ do: 'manual', text }, { do: 'wait' }]
  if (slow.length > 0) {
    const text = `${name} gets no answer in time from ${listed(slow)}, so transactions may abort.`
    const next = thenLook(`Take load off ${listed(slow)}, or off the network to it.`)
    yield fault('node-slow', slow, text, next)
  }
  // A node with a wrong or lost disk keeps the coordinator from being ready, and has its own finding.
  const areAllSound = [coordinator, ...participants].every(
    ({ process, defect }) => process === 'answers' && defect === null,
  )
  const isWaiting = !handshake.isAccepted && areAllSound
  if (unconnected.length > 0 || (isWaiting && slow.length === 0)) {
    const others = unconnected.length > 0 ? unconnected : participants
    const text = `${name} has no handshake with ${listed(others)}, although all of these answer from here.`
    const next = thenLook(
      `Make sure that ${listed([coordinator, ...others])} can reach each other.`,
    )
    yield fault('not-ready', [coordinator], text, next)
  }
}

function* transactions(cluster: Assessment): Generator<Finding> {
  const { coordinator, sources } = cluster
  const { name } = coordinator
  const orphans = coordinator.isLogRight ? orphansIn(cluster) : new Map<string, string>()
  if (orphans.size > 0) {
    const text = `The decisions about ${count(orphans.size, 'transaction')} were lost with the disk of ${name}. That keeps ${some([...orphans.values()])} locked.`
    yield fault('decisions-lost', [coordinator], text, [{ do: 'repair', node: name }])
  }
  for (const each of sources) {
    const staying = each.content.state.prepared.filter(
      ({ transactionId: id }) => each.lastingDoubts.includes(id) && !orphans.has(id),
    )
    if (staying.length === 0) continue
    const text = `${each.name} is in doubt about ${count(staying.length, 'transaction')}, which keeps ${some(staying.map(({ filename }) => filename))} locked until the coordinator tells the decision.`
    const isHeard = coordinator.process === 'answers'
    yield fault(
      'in-doubt',
      [each],
      text,
      isHeard ? [{ do: 'wait' }] : stepsToHearFrom(cluster, [coordinator]),
    )
  }
}

/** What the checksums and the lists of pictures show, if the survey has read them. */
function* pictures(cluster: Assessment): Generator<Finding> {
  const sound = cluster.sources.filter(({ defect }) => defect === null)
  const lastOfAll: Finding[] = []
  for (const each of sound) {
    const { name, content } = each
    const { mendable, lost } = damagedPicturesOf(cluster, each)
    if (content.checkFailure !== '' || mendable.length > 0) {
      const plan = planRepair(cluster, name, null)
      const text = `${name} has ${count(mendable.length, 'picture')} with a bad checksum (${some(mendable)}).`
      yield plan.kind === 'refusal'
        ? fault(plan.code, [each], plan.text, plan.next)
        : fault('bad-checksum', [each], text, [{ do: 'repair', node: name }])
    }
    if (lost.length === 0) continue
    const text = `${name} has ${count(lost.length, 'picture')} with a bad checksum. No participant that answers has a sound copy.`
    const hidden = cluster.participants.filter(({ isHidden }) => isHidden)
    const giveUp = replaceByHand(lost)
    lastOfAll.push(
      hidden.length === 0
        ? fault('no-sound-copy', [each], text, [giveUp])
        : fault('no-sound-copy', [each], text, stepsToHearFrom(cluster, hidden), [
            ifGoneForGood(hidden, giveUp),
          ]),
    )
  }
  yield* lastOfAll
  const lists = sound.map(({ content }) => new Map(content.state.pictures))
  const versionsOf = (name: string) =>
    new Set(lists.map((list) => `${list.get(name)?.sha256} ${list.get(name)?.likes}`))
  const names = new Set(lists.flatMap((list) => [...list.keys()]))
  const differing = [...names].filter((name) => versionsOf(name).size > 1).sort()
  if (differing.length === 0) return
  const text = `The participants differ in ${count(differing.length, 'picture')} (${some(differing)}). That happens after a change on a single node, or while clients work.`
  const hashesOf = (name: string) => new Set(lists.flatMap((list) => list.get(name)?.sha256 ?? []))
  const disputed = differing.filter((name) => hashesOf(name).size > 1)
  const cure = `The command backup will refuse while the copies of ${some(disputed)} have different bytes. To make the copies equal, upload the right picture to all nodes, without ?node=.`
  const next: Step[] = disputed.length === 0 ? [] : [{ do: 'manual', text: cure }]
  yield { ...fault('participants-differ', sound, text, next), severity: 'note' }
}

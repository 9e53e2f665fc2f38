import { setTimeout as sleep } from 'node:timers/promises'
import { LOW_FREE_RATIO } from '../../common/disk/free-space.ts'
import {
  type Finding,
  type Inventory,
  isLocal,
  type Step,
} from '../../common/operator/maintenance.ts'
import { statusOf } from './peers.ts'
import { coordinatorDefect } from './repair-coordinator.ts'
import {
  allPicturesAreLost,
  isComplete,
  orphansIn,
  ranked,
  type Seen,
  type Survey,
  survey,
  withParticipants,
} from './survey.ts'
import { verifyCopies } from './verify-copies.ts'
import { count, defectOf, some } from './words.ts'

/** A transaction is normally decided within the vote timeout, which is shorter. */
const IN_DOUBT_MS = 3000
/** A coordinator that has just started gets this many more looks, a second apart, to finish its handshake. */
const HANDSHAKE_LOOKS = 3
const WARN_DAYS = 30
const DAY_MS = 86_400_000

type AnyNode = Seen<unknown, unknown>

/** What is wrong with the pictures' cluster, in the order in which it can be put right. */
export async function diagnose(
  inventory: Inventory,
  { verify }: { readonly verify: boolean },
): Promise<readonly Finding[]> {
  let seen = await survey(inventory)
  for (let look = 0; look < HANDSHAKE_LOOKS && isInHandshake(seen); look += 1) {
    await sleep(1000)
    seen = await survey(inventory)
  }
  const findings = [
    ...(await nodeFindings(inventory, seen)),
    ...transactions(seen, await lastingDoubts(inventory, seen)),
    ...upkeep(seen),
  ]
  if (!verify) return findings
  const names = seen.participants.filter(({ report }) => report !== null).map(({ name }) => name)
  return [
    ...findings,
    ...(await withParticipants(inventory, (peers) => verifyCopies(inventory, peers, names))),
  ]
}

function isInHandshake({ coordinator: { report }, participants }: Survey): boolean {
  if (report === null || report.fenced || participants.some((each) => each.report === null))
    return false
  return (
    (!report.ready && !report.disk_full) ||
    Object.values(report.participants).includes('not connected')
  )
}

function fault(code: string, nodes: readonly string[], text: string, ...next: Step[]): Finding {
  return { severity: 'fault', code, nodes, text, next }
}

async function nodeFindings(inventory: Inventory, seen: Survey): Promise<readonly Finding[]> {
  const { coordinator, participants } = seen
  const all: readonly AnyNode[] = [coordinator, ...participants]
  const names = all.map(({ name }) => name)
  const restoring = all
    .filter(({ disk }) => disk?.condition === 'restoring')
    .map(({ name }) => name)
  const running = all.filter(({ runs }) => runs).map(({ name }) => name)
  const restore: Step[] = [
    ...(running.length === 0 ? [] : [{ do: 'stop', nodes: running } as const]),
    { do: 'restore' },
    { do: 'start', nodes: names },
  ]
  if (restoring.length > 0) {
    return [
      fault(
        'restore-unfinished',
        restoring,
        `The restore of a backup on ${restoring.join(', ')} is not finished.`,
        ...restore,
      ),
    ]
  }
  const defect = await coordinatorDefect(inventory, seen)
  const isNew = isAboutToBeginEmpty(seen)
  const isLost =
    allPicturesAreLost(seen) &&
    participants.every(({ disk }) => disk === null || ['empty', 'sound'].includes(disk.condition))
  if (isNew || isLost) {
    const isEmpty = defect === null || coordinator.disk?.condition === 'empty'
    const needsOnlyStart = isEmpty && (isNew || running.length === 0)
    const text = `No participant has any data, so only a backup has the pictures; without one, ${needsOnlyStart ? 'start the nodes' : `repair ${participants[0]?.name}`} to begin empty.`
    return [
      fault(
        'no-data',
        names,
        text,
        ...(isEmpty ? restore : [{ do: 'repair', node: coordinator.name } as const]),
      ),
    ]
  }
  return repairsAndStarts(seen, defect)
}

function repairsAndStarts(seen: Survey, ofCoordinator: string | null): readonly Finding[] {
  const { coordinator, participants } = seen
  const defects = new Map<AnyNode, string | null>([
    [coordinator, ofCoordinator],
    ...participants.map((each) => [each, defectOf(each)] as const),
  ])
  // Until some node shows that the cluster is not new, an empty disk only needs a start.
  const isUsed = isKnownToBeUsed(seen)
  const isSound = (each: AnyNode) =>
    defects.get(each) === null || (!isUsed && each.disk?.condition === 'empty')
  const repairs = (nodes: readonly AnyNode[]) =>
    nodes.filter((each) => !isSound(each)).map((each) => repairOf(each, defects.get(each) ?? ''))
  const silent = [coordinator, ...participants].filter(
    (each) => isSound(each) && each.report === null,
  )
  const here = silent.filter(({ node }) => isLocal(node)).map(startOf)
  const elsewhere = silent.filter(({ node }) => !isLocal(node)).map(startOf)
  // A repair copies from a running participant, so the one with the most comes first.
  const readable = repairs(ranked(participants))
  const unreadable = repairs(participants.filter(({ holding }) => holding === null))
  // A node whose disk is elsewhere may not be able to start, and must not hold up a repair that can do without it.
  if (
    elsewhere.length === 0 ||
    participants.some((each) => isComplete(each) && each.report !== null)
  ) {
    return [...here, ...readable, ...unreadable, ...repairs([coordinator]), ...elsewhere]
  }
  const tryOthers: Step = { do: 'start', nodes: elsewhere.flatMap(({ nodes }) => nodes) }
  const lastResort = readable.map((each) => ({ ...each, next: [tryOthers, ...each.next] }))
  return [...here, ...lastResort, ...repairs([coordinator]), ...elsewhere, ...unreadable]
}

/** No node has data, and some have not been started yet. Once all run, the loss of all disks looks like a first start. */
function isAboutToBeginEmpty(seen: Survey): boolean {
  const { coordinator, participants } = seen
  return (
    !isKnownToBeUsed(seen) &&
    participants.every(({ holding, disk }) => holding !== null || disk !== null) &&
    [coordinator, ...participants].some(({ disk }) => disk?.condition === 'empty')
  )
}

function isKnownToBeUsed({ coordinator, participants }: Survey): boolean {
  return (
    (coordinator.summary?.lastCommits.size ?? 0) > 0 ||
    participants.some(({ holding, disk }) =>
      holding === null
        ? disk !== null && disk.condition !== 'empty'
        : holding.history?.id !== '' ||
          holding.lacksPictures ||
          holding.pictures + holding.inDoubt > 0,
    )
  )
}

function repairOf({ name, disk, report }: AnyNode, defect: string): Finding {
  const text = `The disk of ${name} ${defect}.`
  if (disk?.condition === 'unusable') {
    return fault(
      'disk-unusable',
      [name],
      text,
      { do: 'manual', text: `Do what this says about ${name}.` },
      { do: 'start', nodes: [name] },
    )
  }
  const codes: Readonly<Record<string, string>> = {
    empty: 'disk-empty',
    damaged: 'disk-damaged',
    foreign: 'disk-foreign',
    resumable: 'repair-unfinished',
    sound: 'disk-stale',
  }
  const isFenced = report !== null && typeof report === 'object' && 'fenced' in report
  const code = codes[disk?.condition ?? ''] ?? (isFenced ? 'coordinator-stale' : 'node-incomplete')
  return fault(code, [name], text, { do: 'repair', node: name })
}

function startOf({ node, name, runs, silence }: AnyNode): Finding {
  const start = { do: 'start', nodes: [name] } as const
  if (runs) {
    return fault(
      'node-not-answering',
      [name],
      `${name} runs, but does not answer (${silence}).`,
      { do: 'stop', nodes: [name] },
      start,
    )
  }
  if (isLocal(node))
    return fault('node-down', [name], `${name} is down, so nothing can commit.`, start)
  return fault(
    'node-down',
    [name],
    `${name} does not answer (${silence}), so nothing can commit.`,
    start,
    { do: 'inspect', node: name },
  )
}

/** The transactions that stay in doubt. Their times are not used, because the clocks of the nodes may differ. */
function lastingDoubts(
  inventory: Inventory,
  { participants }: Survey,
): Promise<ReadonlySet<string>> {
  let lasting = new Set(
    participants.flatMap(
      ({ report }) => report?.inDoubt.map(({ transactionId }) => transactionId) ?? [],
    ),
  )
  const until = performance.now() + IN_DOUBT_MS
  return withParticipants(inventory, async (peers) => {
    while (lasting.size > 0 && performance.now() < until) {
      await sleep(200)
      const { answers } = await peers.askAll(statusOf)
      const now = answers.flatMap(([, status]) =>
        typeof status === 'string' ? [] : status.inDoubt,
      )
      lasting = new Set(
        now.map(({ transactionId }) => transactionId).filter((id) => lasting.has(id)),
      )
    }
    return lasting
  })
}

function* transactions(seen: Survey, lasting: ReadonlySet<string>): Generator<Finding> {
  const { coordinator, participants } = seen
  const { name, report, summary } = coordinator
  if (isInHandshake(seen)) {
    const text = `${name} has not been accepted by all participants, although they answer from here; if this stays so, check the network between them.`
    yield fault('not-ready', [name], text, { do: 'wait' })
  }
  const orphans = summary === null ? new Map<string, string>() : orphansIn(seen)
  if (orphans.size > 0) {
    const text = `The decisions about ${count(orphans.size, 'transaction')} were lost with the disk of ${name}, which keeps ${some([...orphans.values()])} locked.`
    yield fault('decisions-lost', [name], text, { do: 'repair', node: name })
  }
  for (const each of participants) {
    const staying = (each.report?.inDoubt ?? []).filter(
      ({ transactionId: id }) => lasting.has(id) && !orphans.has(id),
    )
    if (staying.length === 0) continue
    const text = `${each.name} is in doubt about ${count(staying.length, 'transaction')}, which keeps ${some(staying.map(({ filename }) => filename))} locked until the coordinator tells the decision.`
    yield fault(
      'in-doubt',
      [each.name],
      text,
      report === null ? { do: 'start', nodes: [name] } : { do: 'wait' },
    )
  }
}

function* upkeep({ coordinator, participants }: Survey): Generator<Finding> {
  const free = (name: string): Step => ({
    do: 'manual',
    text: `Free space on the disk of ${name}, or delete pictures.`,
  })
  const full = (name: string) =>
    fault('disk-full', [name], `The disk of ${name} is full, so uploads are refused.`, free(name))
  const builds = new Map<string, string[]>()
  const runs = (name: string, build = '') => builds.set(build, [...(builds.get(build) ?? []), name])
  if (coordinator.report !== null) runs(coordinator.name, coordinator.report.coordinator?.build)
  if (coordinator.report?.disk_full) yield full(coordinator.name)
  for (const { name, node, report } of participants) {
    if (report === null) continue
    runs(name, report.build)
    if (report.diskFull) yield full(name)
    else if (report.diskFreeRatio > 0 && report.diskFreeRatio < LOW_FREE_RATIO) {
      const text = `Less than ${LOW_FREE_RATIO * 100}% of the disk of ${name} is free.`
      yield { ...fault('disk-nearly-full', [name], text, free(name)), severity: 'note' }
    }
    // The caller reads the certificates of local nodes.
    const left = report.certificateExpiresAt - Date.now()
    if (!isLocal(node) && report.certificateExpiresAt > 0 && left < WARN_DAYS * DAY_MS) {
      const text = `The certificate of ${name} expires in ${count(Math.floor(left / DAY_MS), 'day')}.`
      yield fault('certificate-expires', [name], text, { do: 'certificates' })
    }
  }
  if (builds.size > 1) {
    const list = [...builds].map(
      ([build, names]) => `${build || 'an earlier release'} on ${names.join(', ')}`,
    )
    const next: Step = {
      do: 'manual',
      text: 'Finish the upgrade: restart the older nodes, one at a time (docs/UPGRADING.md).',
    }
    const text = `The nodes run different versions: ${list.join('; ')}.`
    yield fault('mixed-versions', [...builds.values()].flat(), text, next)
  }
}

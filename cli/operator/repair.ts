import { isLocal, Refusal, type RepairPlan, type Step } from '../../common/operator/maintenance.ts'
import { AdvisedError, adviceFor, advised, asAdvice, linesOf, runsElsewhere } from './advice.ts'
import { type DeployedCluster, type Deployment, enter } from './deployment.ts'
import { restoreOwnership } from './ownership.ts'
import { withStartIfStopped } from './stopped-node.ts'
import type { Terminal } from './terminal.ts'

export interface RepairRequest {
  readonly node: string
  readonly from: string | null
  readonly yes: boolean
  readonly iUnderstand: boolean
  readonly dryRun: boolean
}

/** Shows what a repair would do, asks, and does it. If `start` runs the nodes, this also stops and starts them. */
export async function repair(
  { clusters, isContainer }: Deployment,
  terminal: Terminal,
  request: RepairRequest,
): Promise<number> {
  // The music nodes call each other by their numbers.
  const node = request.node.replace(/^\d+$/, 'raft-node$&')
  const known: string[] = []
  for (const cluster of request.dryRun ? clusters.map(forDryRun) : clusters) {
    const names = (await cluster.nodes()).map(({ name }) => name)
    if (cluster.joiner && [node, request.from].includes(cluster.joiner.name)) {
      const { maintenance, inventory } = await enter(cluster, terminal)
      if (await maintenance.findsJoiner?.(inventory)) names.push(cluster.joiner.name)
    }
    known.push(...names)
    if (!names.includes(node)) continue
    if (request.from !== null && !names.includes(request.from)) {
      terminal.warn(`error: --from must name a node of the ${cluster.kind}`)
      return 2
    }
    await repairNode(cluster, terminal, { ...request, node }).catch(async (error: unknown) => {
      const said = advised(cluster, error, asAdvice(cluster.commands({ do: 'wait' })))
      // After any other error, the disk may be half repaired.
      const isUnchanged = error instanceof Refusal || error instanceof AdvisedError
      const mayBeLeftStopped = isContainer && isUnchanged && !request.dryRun
      throw mayBeLeftStopped ? await withStartIfStopped(said, cluster, node) : said
    })
    return 0
  }
  terminal.warn(`error: there is no node ${request.node} here, only ${known.join(', ')}`)
  return 2
}

/** A repair that is advised in place of a dry run is a dry run too, and stops no container. */
function forDryRun(cluster: DeployedCluster): DeployedCluster {
  const commands: DeployedCluster['commands'] = (step) =>
    step.do === 'repair'
      ? cluster.commands({ ...step, keepRunning: true }).map((command) => `${command} --dry-run`)
      : cluster.commands(step)
  return { ...cluster, commands }
}

async function repairNode(
  cluster: DeployedCluster,
  terminal: Terminal,
  request: RepairRequest,
): Promise<void> {
  const { supervisor } = cluster
  const elsewhere = runsElsewhere(cluster, 'doctor')
  if (elsewhere !== null) throw elsewhere
  let plan = await planOf(cluster, terminal, request)
  if (plan.actions.length === 0) {
    terminal.say(`${request.node} needs no repair.`)
    if (request.dryRun) return
    await restoreOwnership(await cluster.nodes(), [request.node])
    await supervisor?.start([request.node])
    return
  }
  show(plan, terminal, request)
  if (request.dryRun) return terminal.say('Nothing was changed.')
  const canStop = plan.stop.length === 0 || supervisor !== null
  if (canStop || plan.saveState !== undefined) await confirm(cluster, plan, terminal, request)
  const writing = async <T>(write: () => T): Promise<Awaited<T>> => {
    try {
      return await write()
    } finally {
      await restoreOwnership(await cluster.nodes(), [request.node, ...plan.stop])
    }
  }
  const saved = plan.saveState ? await writing(plan.saveState) : []
  terminal.say(...saved)
  if (!canStop) {
    const begin = saved.length === 0 ? 'Nothing was changed' : 'The repair is not finished'
    const stop = cluster.commands({ do: 'stop', nodes: plan.stop })
    const then = plan.endsWithRestart
      ? cluster.commands({ do: 'start', nodes: plan.stop })
      : cluster.again(wordsOf(request))
    // In a container, the command for a repair begins with the same stop.
    const commands = [...new Set([...stop, ...then])]
    throw new AdvisedError(
      `${begin}, because ${plan.stop.join(', ')} must not run.`,
      asAdvice(commands),
    )
  }
  if (plan.endsWithRestart) await supervisor?.stop(plan.stop)
  else if (plan.stop.length > 0) {
    const accepted = plan
    await supervisor?.stop(accepted.stop)
    try {
      // The disk of a stopped node can be read, and the others have gone on meanwhile.
      plan = await planOf(cluster, terminal, request)
      if (plan.stop.length > 0)
        throw new Error(`Nothing was changed, because ${plan.stop.join(', ')} still runs.`)
      const hasNewLoss = plan.losses.some((loss) => !accepted.losses.includes(loss))
      if (hasNewLoss || plan.actions.some((action) => !accepted.actions.includes(action))) {
        show(plan, terminal, request)
        await confirm(cluster, plan, terminal, request)
      }
    } catch (error) {
      await supervisor?.start(accepted.stop)
      throw error
    }
    if (plan.actions.length === 0) {
      terminal.say(`${request.node} needs no repair.`)
      return finish(cluster, terminal, [{ do: 'start', nodes: accepted.stop }])
    }
  }
  const { done, next } = await writing(plan.execute)
  terminal.say(...done)
  await finish(cluster, terminal, next)
}

async function planOf(
  cluster: DeployedCluster,
  terminal: Terminal,
  request: RepairRequest,
): Promise<RepairPlan> {
  const { node: name, from } = request
  const { maintenance, inventory } = await enter(cluster, terminal, name)
  const node = inventory.nodes.filter(isLocal).find((each) => each.name === name)
  const onWait = (text: string): void => terminal.warn(text)
  if (node !== undefined) return maintenance.planRepair(inventory, node, { from, onWait })
  // Unless doctor advises this repair, only a repair that sees the disk can tell whether the node may be stopped.
  const findings = from === null ? await maintenance.diagnose(inventory, { verify: true }) : []
  const steps = findings.flatMap(({ next }) => next)
  const usual = steps.find((it) => it.do === 'repair' && it.node === name)
  const step = usual ?? { do: 'repair', node: name, keepRunning: true, ...(from && { from }) }
  throw new AdvisedError(`The disk of ${name} is in another container.`, adviceFor(cluster, [step]))
}

function show(
  { actions, comparisons = [], losses, stop, saveState }: RepairPlan,
  terminal: Terminal,
  { node }: RepairRequest,
): void {
  const stopping = stop.length === 0 ? [] : [`Stop ${stop.join(', ')}.`]
  if (saveState) stopping.unshift(`Save the memory of ${stop.join(', ')} on disk.`)
  terminal.say(
    `The repair of ${node}:`,
    ...[...stopping, ...actions, ...comparisons].map((text) => `  - ${text}`),
  )
  if (losses.length > 0) terminal.say('What may be lost:', ...losses.map((text) => `  ! ${text}`))
}

/** Rejects unless the operator agrees. */
async function confirm(
  cluster: DeployedCluster,
  { losses, saveState }: RepairPlan,
  terminal: Terminal,
  request: RepairRequest,
): Promise<void> {
  const isLossy = losses.length > 0
  if (request.iUnderstand || (request.yes && !isLossy)) return
  const question = isLossy ? 'Type "I understand" to accept this loss: ' : 'Go on? [y/N] '
  const answer = request.yes ? null : await terminal.ask(question)
  if (isLossy ? answer === 'i understand' : answer === 'y' || answer === 'yes') return
  const words = `${wordsOf(request)} ${isLossy ? '--i-understand' : '--yes'}`
  throw new AdvisedError(
    `Nothing was changed. To ${isLossy ? 'accept this loss' : 'go on'}:`,
    asAdvice(cluster.again(words, { keepRunning: saveState !== undefined })),
  )
}

/** Takes the steps at the beginning that only start nodes, if it can, and prints the rest. */
async function finish(
  cluster: DeployedCluster,
  terminal: Terminal,
  steps: readonly Step[],
): Promise<void> {
  const [step, ...rest] = steps
  if (step === undefined) return
  if (step.do !== 'start' || cluster.supervisor === null) {
    return terminal.say('Next:', ...linesOf(adviceFor(cluster, steps)))
  }
  const dead = await cluster.supervisor.start(step.nodes)
  if (dead.length > 0) throw new Error(`${dead.join(', ')} has ended again after its start.`)
  terminal.say(`Started ${step.nodes.join(', ')}.`)
  await finish(cluster, terminal, rest)
}

function wordsOf({ node, from }: RepairRequest): string {
  return from === null ? `repair ${node}` : `repair ${node} --from ${from}`
}

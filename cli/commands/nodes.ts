import { type Cluster, clusters, possibleMembers } from '../clusters/clusters.ts'
import { listens } from '../clusters/ports.ts'
import type { CommandFormatter } from '../command-formatter.ts'
import { askControl, findStart, titleOf, whereItRuns } from '../processes/control.ts'
import { COMMANDS } from '../processes/node-process.ts'

/**
 * Shows the nodes that `start` runs with these data, or kills, stops, pauses, resumes or starts some of them. Resolves
 * with the exit code.
 */
export async function nodes(
  [command, ...names]: readonly string[],
  data: string,
  called: CommandFormatter,
): Promise<number> {
  const all = Object.values(clusters(data))
  if (command === undefined) {
    for (const cluster of all) await show(cluster, called)
    return 0
  }
  const known = all.flatMap((cluster) =>
    possibleMembers(cluster).map(({ name }) => ({ name, control: cluster.control })),
  )
  // The music nodes call each other by their numbers.
  const chosen = new Set(
    names.map((name) => known.find((node) => [name, `raft-node${name}`].includes(node.name))),
  )
  const isCommand = COMMANDS.some((each) => each === command)
  if (!isCommand || names.length === 0 || chosen.has(undefined)) {
    const nodes = called('nodes')
    const change = called('nodes COMMAND NAME…')
    console.error(`usage: ${nodes.padEnd(change.length)}   shows the nodes
       ${change}   COMMAND: ${COMMANDS.join(', ')}
NAME: ${known.map(({ name }) => name).join(', ')}`)
    return 2
  }
  const done = [...chosen].map(async (node) => {
    if (node === undefined) return
    const states = await askControl(node.control, 'POST', `/nodes/${node.name}/${command}`)
    const state = states?.find(({ name }) => name === node.name)?.state
    if (state === undefined) {
      const where = states === null ? whereItRuns(node.control, await findStart(node.control)) : ''
      throw new Error(
        `${node.name} was not started by ${called('start')}${where && ` with these data. ${where}`}`,
      )
    }
    if (command === 'start' && state === 'dead') {
      throw new Error(
        `${node.name} has ended again. The terminal of ${called('start')} says why, and ${called('doctor')} what to do.`,
      )
    }
    console.log(`${node.name}  ${state}`)
  })
  const failed = (await Promise.allSettled(done)).filter(({ status }) => status === 'rejected')
  for (const each of failed) if ('reason' in each) console.error(each.reason.message)
  return failed.length === 0 ? 0 : 1
}

async function show(cluster: Cluster, called: CommandFormatter): Promise<void> {
  const { control, members } = cluster
  const found = await findStart(control)
  const states = found?.nodes ?? null
  for (const { name } of possibleMembers(cluster)) {
    const state = states?.find((node) => node.name === name)?.state
    if (state !== undefined) console.log(`${name}  ${state}`)
  }
  if (states !== null) return
  const title = titleOf(control.cluster)
  if (await listens([...members, { name: 'start', ports: { control: control.port } }])) {
    const where = whereItRuns(control, found) || 'If it runs in containers, docker ps shows them.'
    console.log(`The ${title} runs, but not with these data. ${where}`)
  } else console.log(`The ${title} does not run: ${called(`start ${control.cluster}`)}`)
}

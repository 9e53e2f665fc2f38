import { lookup } from 'node:dns/promises'
import { join } from 'node:path'
import { messageOf } from '../../common/errors.ts'
import { addressUnavailableText } from '../../common/process/listen-error.ts'
import { type Cluster, clusters, possibleMembers } from './clusters.ts'
import { answers, type Listener, listenError, portsFree, ReservedPorts } from './ports.ts'

/**
 * Resolves with the address where the nodes will listen and find each other. Only this machine can reach it, unless HOST
 * names another one. Rejects if the clusters with these names cannot be started now, and says why.
 */
export async function preflight(
  names: readonly string[],
  { HOST }: NodeJS.ProcessEnv,
  data: string,
): Promise<string> {
  const host = await addressOf(HOST || '127.0.0.1')
  const chosen = chosenOf(names, clusters(data))
  const listeners = listenersOf(chosen)
  try {
    await portsFree(listeners, host, console.error)
    return host
  } catch (error) {
    if (error instanceof ReservedPorts) {
      // The same nodes at their usual ports.
      const isChosen = ({ name }: Listener) => listeners.some((each) => each.name === name)
      const possible = chosenOf(names, clusters('')).map(
        ([name, cluster]) => [name, { ...cluster, members: possibleMembers(cluster) }] as const,
      )
      const usual = portsOf(listenersOf(possible).filter(isChosen))
      const used = portsOf(listeners)
      const reserved = usual.filter((_, at) => error.ports.includes(used[at] ?? 0))
      throw new Error(`${error.message}.\n${reservationAdvice(reserved, data)}`)
    }
    const controls = chosen.map(([, { control }]) => answers(control.port, '127.0.0.1'))
    const advice = (await Promise.all(controls)).includes(true)
      ? 'These clusters run already, in another terminal: Ctrl-C there stops them.'
      : 'Stop what uses them. If it is the containers of these clusters: docker compose stop.'
    throw new Error(`${messageOf(error)}.\n${advice}`)
  }
}

function listenersOf(chosen: ReturnType<typeof chosenOf>): readonly Listener[] {
  return chosen.flatMap(([name, { members, control }]) => [
    ...members,
    { name: `start ${name}`, ports: { control: control.port } },
  ])
}

function portsOf(listeners: readonly Listener[]): readonly number[] {
  return listeners.flatMap(({ ports }) => Object.values(ports))
}

/** The example keeps the last digits of each usual port, and stays below the ports of outgoing connections. */
function reservationAdvice(usual: readonly number[], data: string): string {
  const example = usual.map((port) => `"${port}": ${20_000 + (port % 10_000)}`).join(', ')
  return [
    'Windows reserves ports for WSL 2 and Hyper-V ("netsh interface ipv4 show excludedportrange protocol=tcp" lists them), and Linux those below 1024.',
    `Choose others in ${join(data, 'ports.json')}, such as {${example}}`,
  ].join('\n')
}

/** A name can have several addresses, and all nodes must use the same one. */
export async function addressOf(name: string): Promise<string> {
  try {
    const { address } = await lookup(name, { verbatim: false })
    const error = await listenError(0, address)
    if (error !== null) throw error
    return address
  } catch (error) {
    throw new Error(`${addressUnavailableText(name, messageOf(error))}.`)
  }
}

/** The clusters that the arguments name. All of them, if none is named. */
export function chosenOf(
  words: readonly string[],
  all: Readonly<Record<string, Cluster>>,
): readonly (readonly [string, Cluster])[] {
  const named = Object.entries(all).filter(([name]) => words.includes(name))
  return named.length === 0 ? Object.entries(all) : named
}

import { existsSync } from 'node:fs'
import { access, constants, mkdir } from 'node:fs/promises'
import { isIP } from 'node:net'
import { networkInterfaces } from 'node:os'
import { basename, join } from 'node:path'
import { systemMessageOf } from '../../common/disk/storage-errors.ts'
import { loadSharp } from '../../picture-2pc/coordinator/thumbnails/sharp.ts'
import {
  clusters,
  endpointsOf,
  gatewayPort,
  type Member,
  peerAddressOf,
  possibleMembers,
} from '../clusters/clusters.ts'
import type { Directories } from '../clusters/directories.ts'
import { addressOf, chosenOf, hostOf, preflight } from '../clusters/preflight.ts'
import { type CommandFormatter, template } from '../command-formatter.ts'
import { roomAddresses } from '../gateway/room-address.ts'
import { NODE_ENVIRONMENT, nodeFlagsFor } from '../processes/node-flags.ts'
import { readTlsSetup, requireFiles } from '../tls/tls-setup.ts'
import { logsIn } from './log-files.ts'
import { offerRecordings } from './recordings.ts'
import { newerSource } from './stale-build.ts'
import { type Supervised, type SupervisedMember, supervise } from './supervise.ts'

const BUILD = join(import.meta.dirname, '../..')

interface StartOptions {
  readonly called: CommandFormatter
  readonly environment: NodeJS.ProcessEnv
  /** Whether guests in the local network are let in. */
  readonly hasRoom: boolean
}

/**
 * Runs the clusters with these names, or all, as processes of this machine until Ctrl-C. Resolves with the exit code.
 * Rejects if they cannot be started.
 */
export async function start(
  names: readonly string[],
  { data, certificates }: Directories,
  { called, environment, hasRoom }: StartOptions,
): Promise<number> {
  const room = hasRoom ? await chooseRoom(environment, certificates) : null
  const host = await preflight(names, hasRoom ? {} : environment, data, certificates)
  const { HOST } = environment
  if (HOST && !hasRoom && hostOf(environment, certificates) !== HOST) {
    console.log(
      `The nodes stay on loopback although HOST is ${HOST}. To listen there, make certificates (${called('certificates')}), or set LOCAL_PORTS=true if only machines that you trust can reach the ports.`,
    )
  }
  try {
    await mkdir(data, { recursive: true })
    await access(data, constants.W_OK)
  } catch (error) {
    throw new Error(
      `The data cannot be kept in ${data} (${systemMessageOf(error)}): make it a folder of your own, or choose another one with --data DIR.`,
    )
  }
  console.log(`Data is in ${data}.`)
  console.log(`The whole log of each node is in ${logsIn(data)}.`)
  const tlsSetup = readTlsSetup(certificates)
  if (tlsSetup !== null) {
    console.log(
      `Connections are protected with ${certificates}; pages ask for the token in token.env.`,
    )
  }
  if (tlsSetup?.isFor(host) === false) {
    console.log(
      `HOST makes the nodes listen at ${host}, but their certificates lack this address. So the client will refuse the nodes. Leave HOST empty, or add the address to your names: ${called(`certificates ${host}`)}`,
    )
  }
  const chosen = chosenOf(names, clusters(data, tlsSetup, host))
  for (const [name, { members }] of chosen) {
    if (tlsSetup !== null)
      requireFiles(
        certificates,
        members.map((member) => `${member.name}.pem`),
      )
    const next = environment['RECORD']
    await offerRecordings(name, members, { data, next, called, say: console.log })
  }
  // If only the pictures run, the gateway's port stays free for a music cluster that is started separately.
  const hasGateway = hasRoom || chosen.some(([name]) => name === 'raft')
  const runnable = (member: Member): SupervisedMember => ({
    ...member,
    main: join(BUILD, member.main),
    flags: nodeFlagsFor(member.main),
    env: {
      ...NODE_ENVIRONMENT,
      ...environment,
      ...member.env,
      HOST: host,
      VOTELAB_COMMAND: template(called),
    },
  })
  const founders = chosen.flatMap(([, { members, joiner }]) =>
    members.filter(({ name }) => name !== joiner?.name),
  )
  const joiners = chosen.flatMap(([, cluster]) => {
    const { joiner } = cluster
    if (joiner === undefined) return []
    const joining = {
      id: Number(joiner.env['NODE_ID']),
      address: peerAddressOf(joiner, host),
      folder: join(data, joiner.name),
      client: join(BUILD, 'music-raft/client/cli.js'),
      env: {
        ...environment,
        ...tlsSetup?.env('client'),
        QUEUE_ENDPOINTS: endpointsOf(possibleMembers(cluster), host),
      },
    }
    return [{ ...runnable(joiner), joining }]
  })
  return supervise({
    members: [...founders.map(runnable), ...joiners],
    data,
    controls: chosen.map(([, { control }]) => control),
    host,
    process,
    environment,
    called,
    gateway: hasGateway ? { port: gatewayPort(data), room, data } : null,
    ...afterEdits(),
  })
}

/** In a checkout, `npm run dev` follows the sources, and `npm start` says when its build is behind them. */
function afterEdits(): Pick<Supervised, 'follow' | 'newerSource'> {
  // scripts/dev.mjs runs this program in its own process. A production build must import no computed path.
  const follow: Supervised['follow'] = Reflect.get(globalThis, Symbol.for('votelab.follow'))
  if (follow !== undefined) return { follow }
  const hasSources = basename(BUILD) === 'dist' && existsSync(join(BUILD, '../tsconfig.json'))
  return hasSources ? { newerSource: (main) => newerSource(BUILD, main) } : {}
}

/** The address for the guests. HOST chooses among several, and the nodes stay on loopback. Rejects if there can be no room. */
async function chooseRoom(environment: NodeJS.ProcessEnv, certificates: string): Promise<string> {
  const setting = ['API_TOKEN', 'TLS_CERT'].find((name) => environment[name])
  if (setting !== undefined || readTlsSetup(certificates) !== null) {
    const remedy =
      setting === undefined
        ? `Move ${certificates} away, or choose other data with --data DIR`
        : `Leave ${setting} empty`
    throw new Error(
      `--room lets guests in without a password, but the nodes would ask them for one. ${remedy}.`,
    )
  }
  await loadSharp().catch(() =>
    console.log(
      'Guests see no pictures: they get only previews. The package sharp makes previews, and it does not run here.',
    ),
  )
  const given = environment['HOST'] || '127.0.0.1'
  const host = await addressOf(given)
  const [address = '', ...others] = roomAddresses(host, networkInterfaces(), isIP(given) !== 0)
  if (others.length > 0) {
    console.log(`The room is at ${address}. For another network, set HOST: ${others.join(', ')}.`)
  }
  return address
}

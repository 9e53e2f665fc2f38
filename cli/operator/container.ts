import { type ContainerCommands, nodeNameIn } from '../../common/operator/container-commands.ts'
import { type InventoryNode, Refusal } from '../../common/operator/maintenance.ts'
import { SIXTH } from '../../common/sixth-node.ts'
import {
  CLUSTER_NAMES,
  type Context,
  type DeployedCluster,
  type Deployment,
  type Selection,
} from './deployment.ts'

/** The one half that a container belongs to. Its settings name the other nodes, which use the same ports. */
export function containerDeployment(
  { environment: given, cwd }: Context,
  { cluster, node }: Selection,
  docker: ContainerCommands,
): Deployment {
  const environment = node === undefined ? given : { ...usualSettings(node), ...given }
  const own = nodeNameIn(environment)
  if (own === null)
    throw new Refusal(
      'This container has the settings of no node. For a restore, name it with --node.',
    )
  if (node !== undefined && node !== own)
    throw new Refusal(`This container is ${own}, not ${node}.`)
  const kind = environment['NODE_ID'] ? 'music' : 'pictures'
  if (cluster !== undefined && cluster !== CLUSTER_NAMES[kind]) {
    throw new Refusal(`${own} belongs to the ${kind}, and cannot reach the other cluster.`)
  }
  const nodes = (kind === 'music' ? musicNodes(environment) : pictureNodes(environment, own)).map(
    (each) => ({ ...each, env: each.name === own ? environment : null, exitCode: null }),
  )
  const names = nodes.map(({ name }) => name)
  const isComposeMusic = kind === 'music' && docker.engine === 'compose'
  const [sixth] = musicNodes({ ...environment, PEERS: `${SIXTH.id}=${SIXTH.peerAddress}` })
  const mayJoin = isComposeMusic && sixth !== undefined && !names.includes(sixth.name)
  const deployed: DeployedCluster = {
    kind,
    usage: 'here',
    whereItRuns: '',
    supervisor: null,
    nodes: async () => nodes,
    joiner: mayJoin ? { ...sixth, env: null, exitCode: null } : undefined,
    erase: [docker.eraseAll(names)],
    again: (words, options) =>
      words.startsWith('repair') && !options?.keepRunning
        ? docker.repair(own, words)
        : docker.run(own, words),
    commands: (step) => {
      switch (step.do) {
        case 'start': {
          const isAll = isComposeMusic && names.every((name) => step.nodes.includes(name))
          return [docker.start(isAll ? [...step.nodes, 'nginx-grpc'] : step.nodes)]
        }
        case 'stop':
          return [docker.stop(step.nodes)]
        case 'restart':
          return [docker.stop(step.nodes), docker.start(step.nodes)]
        case 'erase':
          return docker.erase(step.nodes)
        case 'repair': {
          const words = `repair ${step.node}${step.from ? ` --from ${step.from}` : ''}`
          return step.keepRunning ? docker.run(step.node, words) : docker.repair(step.node, words)
        }
        case 'inspect':
          return docker.run(step.node, 'doctor')
        case 'restore': {
          // A disk that is restored already refuses, which ends the block. So it goes on where a restore was interrupted.
          const at = names.indexOf(own)
          return [...names.slice(at), ...names.slice(0, at)].map(docker.restore)
        }
        case 'certificates':
          // A swarm needs the names of the machines, and new stacks.
          return docker.engine === 'compose' ? ['npm run certificates'] : []
        case 'client':
          return docker.run(own, ['client', ...step.words].join(' '))
        default:
          return docker.run(own, 'doctor')
      }
    },
  }
  return { clusters: [deployed], isContainer: true, cwd }
}

type Addresses = Pick<InventoryNode, 'name' | 'grpc' | 'http'>

function musicNodes({ PEERS, PORT, HTTP_PORT, TLS_CERT }: NodeJS.ProcessEnv): readonly Addresses[] {
  return listed(PEERS).map(({ name, host }) => ({
    name: `raft-node${name}`,
    grpc: `${host}:${PORT || 50051}`,
    http: `${TLS_CERT ? 'https' : 'http'}://${host}:${HTTP_PORT || 8080}`,
  }))
}

function pictureNodes(environment: NodeJS.ProcessEnv, own: string): readonly Addresses[] {
  const { PARTICIPANTS, PEERS, COORDINATORS, GRPC_PORT, PORT, TLS_CERT } = environment
  const coordinators = listed(PARTICIPANTS ? `${own}=${own}:${GRPC_PORT || 50050}` : COORDINATORS)
  const port = (PARTICIPANTS && PORT) || 5000
  return [
    ...coordinators.map(({ name, host, grpc }) => {
      return { name, grpc, http: `${TLS_CERT ? 'https' : 'http'}://${host}:${port}` }
    }),
    ...listed(PARTICIPANTS || PEERS).map(({ name, grpc }) => ({ name, grpc, http: null })),
  ]
}

/** The entries of `NAME=HOST:PORT,…`. */
function listed(text = '') {
  return [...text.matchAll(/([^=,\s]+)=(([^,\s]+):\d+)/g)].map(
    ([, name = '', grpc = '', host = '']) => ({ name, grpc, host }),
  )
}

/** What the compose files and the stack files set, for a `docker run` that has only the volume. */
function usualSettings(node: string): NodeJS.ProcessEnv {
  const id = /^raft-node([1-5])$/.exec(node)?.[1]
  if (id !== undefined) {
    const PEERS = [1, 2, 3, 4, 5].map((each) => `${each}=raft-node${each}:50050`).join(',')
    return { DATA_DIR: '/data', NODE_ID: id, PEERS }
  }
  const PEERS = [1, 2, 3].map((each) => `grpc-node${each}=grpc-node${each}:50051`).join(',')
  if (node === 'http-node1') return { DATA_DIR: '/data', NODE_NAME: node, PARTICIPANTS: PEERS }
  if (!/^grpc-node[1-3]$/.test(node)) {
    throw new Refusal('--node must be http-node1, grpc-node1 to 3, or raft-node1 to 5.')
  }
  return { DATA_DIR: '/data', NODE_NAME: node, PEERS, COORDINATORS: 'http-node1=http-node1:50050' }
}

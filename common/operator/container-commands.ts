/** The commands with which people reach a node in a container. The variable STARTED_BY chooses them. */
export interface ContainerCommands {
  start(nodes: readonly string[]): string
  stop(nodes: readonly string[]): string
  /** Ends nodes that hang or are paused, by force if need be, and starts them. */
  restart(nodes: readonly string[]): readonly string[]
  /** Runs a program beside the node, which runs. */
  exec(node: string, program: string): string
  /** Runs `votelab` with the disk and the settings of a node, which may run or not. */
  run(node: string, words: string): readonly string[]
  /** Stops the node, repairs it and starts it. `words` begin with `repair`. */
  repair(node: string, words: string): readonly string[]
  /** Fills the empty disk of a node from FILE. */
  restore(node: string): string
  /** Stops these nodes and deletes their disks. */
  erase(nodes: readonly string[]): readonly string[]
}

const isMusic = (node = '') => node.startsWith('raft-')

const compose: ContainerCommands = {
  start: (nodes) => `docker compose up -d ${nodes.join(' ')}`,
  stop: (nodes) => `docker compose stop ${nodes.join(' ')}`,
  restart: (nodes) => [compose.stop(nodes), compose.start(nodes)],
  exec: (node, program) => `docker compose exec ${node} ${program}`,
  run: (node, words) => [`docker compose run --rm ${node} votelab ${words}`],
  repair: (node, words) => [
    compose.stop([node]),
    ...compose.run(node, words),
    compose.start([node]),
  ],
  restore: (node) => `docker compose run --rm -T ${node} votelab restore < FILE`,
  erase: ([node]) => [
    `docker compose -f docker-compose.${isMusic(node) ? 'raft' : '2pc'}.yml down --volumes`,
  ],
}

/** The name of a node's service, and of its volume, in the stacks of docs/MACHINES.md. */
const service = (node: string) => `${isMusic(node) ? 'music' : 'pictures'}_${node}`
const scale = (nodes: readonly string[], replicas: number) =>
  `docker service scale ${nodes.map((node) => `${service(node)}=${replicas}`).join(' ')}`

const rollback = (node: string) => `docker service rollback ${service(node)}`

const swarm: ContainerCommands = {
  start: (nodes) => scale(nodes, 1),
  stop: (nodes) => scale(nodes, 0),
  restart: (nodes) => [swarm.stop(nodes), swarm.start(nodes)],
  exec: (node, program) => `docker exec $(docker ps -qf name=${service(node)}) ${program}`,
  run: (node, words) => [
    `docker service update --detach --replicas 1 --no-healthcheck --restart-condition none --env-add STARTED_BY=swarm-update --args 'votelab ${words}' ${service(node)}`,
    `docker service logs --follow --since 1m ${service(node)}`,
    rollback(node),
  ],
  // A service has no terminal, so nobody could answer a question.
  repair: (node, words) =>
    swarm.run(node, /--yes|--i-understand/.test(words) ? words : `${words} --yes`),
  restore: (node) =>
    `docker run -i --rm -e STARTED_BY=swarm -v ${service(node)}:/data picture-2pc-music-raft votelab restore --node ${node} < FILE`,
  erase: (nodes) => [
    scale(nodes, 0),
    ...nodes.map(
      (node) =>
        `docker container prune -f --filter label=com.docker.swarm.service.name=${service(node)} && docker volume rm ${service(node)}`,
    ),
  ],
}

/** For `votelab` that `swarm.run` has put in the place of this node. Only a rollback brings the node's command back. */
function swarmInPlaceOf(own: string): ContainerCommands {
  return {
    ...swarm,
    start: (nodes) => {
      const others = nodes.filter((node) => node !== own)
      return [
        ...(nodes.includes(own) ? [rollback(own)] : []),
        ...(others.length > 0 ? [swarm.start(others)] : []),
      ].join(' && ')
    },
  }
}

/** Null: this process does not run in a container of this project. */
export function containerCommands(environment: NodeJS.ProcessEnv): ContainerCommands | null {
  const { STARTED_BY } = environment
  if (STARTED_BY === 'compose') return compose
  if (STARTED_BY === 'swarm-update') return swarmInPlaceOf(nodeNameIn(environment) ?? '')
  return STARTED_BY === 'swarm' ? swarm : null
}

/** The name of the node that has this environment. Null: it is the environment of no node. */
export function nodeNameIn({ NODE_ID, NODE_NAME }: NodeJS.ProcessEnv): string | null {
  return NODE_ID ? `raft-node${NODE_ID}` : NODE_NAME || null
}

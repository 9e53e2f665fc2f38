// What an archive with every kind of entry and record consists of, and how its content is asked for.
import type { RaftCluster } from '../../music-raft/test/cluster.ts'
import type { PictureCluster } from '../../picture-2pc/test/cluster.ts'
import { eventually } from '../support/child.ts'

export const MUSIC_NODES = 3
export const PARTICIPANTS = 2
export const LIBRARY_NODES = [1, 2]

export const machine = {
  name: 'list',
  initial: (): string[] => [],
  commands: { push: (items: string[], item: string) => items.push(item.slice(0, 10)) },
  save: (items: string[]) => items,
  load: (rows: string[]) => rows,
}

/** The queue, the history and the members, as each node has them. */
export async function musicContent(cluster: RaftCluster): Promise<unknown> {
  await cluster.leader()
  await cluster.agree()
  const contentOf = async (node: RaftCluster['nodes'][number]) => {
    const list = async (rpc: string) =>
      (await node.call<{ queue: Record<string, unknown>[] }>('queue', rpc)).reply.queue.map(
        ({ id, title, artist, votes, duration }) => [id, title, artist, votes, duration].join(' '),
      )
    const { members } = await node.status()
    const lists = [await list('GetQueue'), await list('GetHistory')]
    return { lists, members: members.map(({ id }) => id) }
  }
  return Promise.all(cluster.nodes.map(contentOf))
}

/** Each picture with its likes, its holders and its bytes. */
export async function pictureContent(cluster: PictureCluster): Promise<unknown> {
  await cluster.ready()
  await eventually('nothing is in doubt', async (see) => see(await cluster.inDoubt()) === 0)
  const pictures = Object.entries((await cluster.get('/list')).body)
  return Promise.all(
    pictures.map(async ([name, about]) => {
      const { likes, nodes } = about as { likes: number; nodes: string[] }
      const { body } = await cluster.get(`/download/${encodeURIComponent(name)}`)
      return [name, likes, nodes, body['text']].join(' ')
    }),
  )
}

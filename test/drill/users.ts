import { eventually } from '../support/child.ts'
import type { Installation } from './installation.ts'

export type ClusterName = '2pc' | 'raft'

const bytesOf = (name: string) => `the picture ${name} `.repeat(100)

/** Writes a picture or a song of this name, and resolves when it is acknowledged. */
export async function write(at: Installation, cluster: ClusterName, name: string): Promise<void> {
  await eventually(`${name} is acknowledged by ${cluster}`, async (see) => {
    const body = new FormData()
    body.set('file', new Blob([bytesOf(name)]), name)
    const sent =
      cluster === 'raft'
        ? call(at, 'AddTrack', { id: name, title: name, artist: 'a', duration: 100 })
        : at.fetch('http-node1', '/upload', { method: 'POST', body })
    const response = see(await sent.catch(() => null))
    await response?.arrayBuffer()
    return response?.ok === true
  })
}

/** The names that are missing: from the queue, or with their right bytes from any participant. */
export async function missing(
  at: Installation,
  cluster: ClusterName,
  names: readonly string[],
): Promise<readonly string[]> {
  if (cluster === 'raft') {
    let ids: readonly string[] = []
    await eventually('the queue is read', async (see) => {
      const response = see(await call(at, 'GetQueue', {}))
      const { queue = [] } = see(await response.json()) as { queue?: readonly { id: string }[] }
      ids = queue.map(({ id }) => id)
      return response.ok
    })
    return names.filter((name) => !ids.includes(name))
  }
  const lost = new Set<string>()
  for (const name of names) {
    for (const node of ['grpc-node1', 'grpc-node2', 'grpc-node3']) {
      const text = await at
        .fetch('http-node1', `/download/${name}?node=${node}`)
        .then((response) => response.text())
        .catch(() => '')
      if (text !== bytesOf(name)) lost.add(name)
    }
  }
  return [...lost]
}

function call(at: Installation, method: string, request: object): Promise<Response> {
  return at.fetch('raft-node1', `/api/queue/${method}`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(request),
  })
}

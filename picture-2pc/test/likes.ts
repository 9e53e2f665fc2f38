import type { PictureCluster } from './cluster.ts'
import { fullClient } from './grpc-clients.ts'

/** The likes of a picture on each participant. Null: it lacks the picture. */
export function likesOn(cluster: PictureCluster, filename: string): Promise<(number | null)[]> {
  return Promise.all(
    cluster.participants.map(async (_, index) => {
      const client = fullClient(cluster, index)
      const { found, likes } = await client
        .unary('Search', { filename }, { deadlineMs: 10_000 })
        .finally(() => client.close())
      return found ? likes : null
    }),
  )
}

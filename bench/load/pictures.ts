import { Pool } from 'undici'
import { DEADLINE_MS, LIKED_NAME, type LoadClient, type Operation } from './client.ts'

/** Sends `DELETE /delete-2pc/:file` or `POST /like/:file`. Each call in flight has a connection. */
export class PictureClient implements LoadClient {
  readonly #pool: Pool

  constructor(address: string) {
    this.#pool = new Pool(`http://${address}`, { pipelining: 1, headersTimeout: DEADLINE_MS })
  }

  async call(operation: Operation, _node: number, _slot: number, name: string): Promise<void> {
    const { statusCode, body } = await this.#pool.request(
      operation === 'like'
        ? { method: 'POST', path: `/like/${LIKED_NAME}` }
        : { method: 'DELETE', path: `/delete-2pc/${name}` },
    )
    const text = await body.text()
    if (statusCode !== 200) throw new Error(`${name}: ${statusCode} ${text}`)
  }
}

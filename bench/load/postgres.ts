import { join } from 'node:path'
import { Client, type QueryResult } from 'pg'
import { temporaryFolder } from '../../test/support/leftovers.ts'
import { LIKED_NAME, type LoadClient, type Operation } from './client.ts'
import { DecisionLog } from './decision-log.ts'

/** The user and the database of the nodes. */
export const USER = 'bench'

/**
 * A coordinator of presumed-abort two-phase commit over PostgreSQL, as lean as Node's `pg` allows. Each caller has a
 * session of its own on each node. Each phase is one round trip to all of them at once, and the decision is forced
 * between the phases.
 */
export class PostgresClient implements LoadClient {
  readonly #addresses: readonly string[]
  readonly #sessions: Promise<readonly Client[]>[] = []
  readonly #decisions = DecisionLog.open(join(temporaryFolder('bench-decisions-'), 'log'))
  #last = 0

  constructor(addresses: readonly string[]) {
    this.#addresses = addresses
  }

  async call(operation: Operation, _node: number, slot: number, name: string): Promise<void> {
    this.#sessions[slot] ??= Promise.all(this.#addresses.map(session))
    const sessions = await this.#sessions[slot]
    this.#last += 1
    const id = `${process.pid}-${this.#last}`
    const isLike = operation === 'like'
    const change = isLike ? 'UPDATE pictures SET likes = likes + 1' : 'DELETE FROM pictures'
    const prepare = `BEGIN; ${change} WHERE name = '${isLike ? LIKED_NAME : name}'; PREPARE TRANSACTION '${id}'`
    const ask = (some: readonly Client[]) => Promise.all(some.map((each) => each.query(prepare)))
    // Likes wait for the row lock of the first node. Otherwise they would deadlock across the nodes.
    const votes = isLike
      ? [...(await ask(sessions.slice(0, 1))), ...(await ask(sessions.slice(1)))]
      : await ask(sessions)
    if (!votes.every(changedOne)) throw new Error(`${name}: not changed by all`)
    const decision = { type: 'commit', id, filename: name, participants: votes.length }
    await (await this.#decisions).force(decision)
    await Promise.all(sessions.map((each) => each.query(`COMMIT PREPARED '${id}'`)))
  }
}

/** A new session on the node at `host:port`. */
export async function session(address: string): Promise<Client> {
  const [host = '', port] = address.split(':')
  const client = new Client({ host, port: Number(port), user: USER, database: 'postgres' })
  await client.connect()
  return client
}

/** Several statements in one query have a result each, which the types of `pg` do not say. */
function changedOne(results: QueryResult | readonly QueryResult[]): boolean {
  return Array.isArray(results) && results[1]?.rowCount === 1
}

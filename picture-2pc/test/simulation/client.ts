import type { Random } from '../../../lab/world/random.ts'
import type { Conditional, IfMatch, NodeName, Operation } from '../../protocol/messages.ts'
import { Process } from './process.ts'
import type { World } from './world.ts'

/** Once it is uploaded, this picture only gets likes. */
export const solo = 'solo.png'
/** Transactions and single operations both change this picture. */
export const mixed = 'mixed.png'

/** Lower seeds have no conditions, and upload no bytes twice: tests rely on the faults that those seeds reach. */
export const FIRST_SEED_WITH_IF_MATCH = 1_000

/** A client sends one request after the other. It never fails itself. */
export class Client extends Process {
  readonly #random: Random
  #left: number

  constructor(name: NodeName, world: World, requests: number, random: Random) {
    super(name, world)
    this.#left = requests
    this.#random = random
  }

  get isDone(): boolean {
    return this.#left <= 0
  }

  protected override readonly disk = null

  protected override async open(): Promise<void> {
    this.#next()
  }

  override handle(): void {}

  #next(): void {
    if (this.isDone) return
    this.after(this.#random.between(0, 100), () => {
      this.#left -= 1
      if (this.#random.chance(0.25)) this.#plain()
      else this.#transaction()
    })
  }

  #transaction(): void {
    const { transactional } = this.world
    const filename = this.#random.pick([mixed, ...transactional, ...transactional])
    const operation = {
      ...(this.#sameBytes(filename) ?? this.#operation()),
      ...this.#condition(filename),
    }
    this.world.begin(this, filename, operation, () => this.#next())
  }

  #versionsOf(filename: string): readonly string[] {
    const { plan, history } = this.world
    if (plan.seed < FIRST_SEED_WITH_IF_MATCH) return []
    return history.commits.flatMap((id) => {
      const { operation, filename: changed } = history.fact(id)
      return changed === filename && operation.kind === 'upload' ? [operation.sha256] : []
    })
  }

  /** Sometimes an upload of the bytes that the picture had last, or a like for such an upload to keep. */
  #sameBytes(filename: string): Operation | null {
    const last = this.#versionsOf(filename).at(-1)
    if (last === undefined || this.#random.chance(0.5)) return null
    return this.#random.chance(0.5) ? upload(last) : { kind: 'like' }
  }

  /** An If-Match for some changes of a picture that was uploaded. Some of the tags are out of date. */
  #condition(filename: string): Conditional {
    const versions = this.#versionsOf(filename)
    if (versions.length === 0 || this.#random.chance(0.5)) return {}
    return {
      ifMatch: this.#random.pick<IfMatch>(['*', versions.slice(-2), versions.slice(-2, -1)]),
    }
  }

  #plain(): void {
    const { participants, history } = this.world
    const node = participants[this.#random.below(participants.length)]
    if (node === undefined) return
    const onlyLikes = this.#random.chance(0.5)
    const filename = onlyLikes ? solo : mixed
    const operation: Operation = onlyLikes ? { kind: 'like' } : this.#operation()
    const request = { kind: 'Plain', filename, operation } as const
    const likes = history.likes(node)
    if (onlyLikes) likes.sent += 2 // the network may double it
    this.call(node, request, 1_000, (reply) => {
      if (onlyLikes && reply?.kind === 'done' && reply.success) likes.done += 1
      this.#next()
    })
  }

  #operation(): Operation {
    const kind = this.#random.pick(['delete', 'upload', 'upload', 'upload', 'like'] as const)
    if (kind !== 'upload') return { kind }
    return upload(this.world.nextId('bytes'))
  }
}

export function upload(sha256: string): Operation {
  return { kind: 'upload', size: sha256.length, sha256, uploadTime: 7 }
}

/** How long a client waits: longer than any transaction takes. */
export const CLIENT_TIMEOUT_MS = 8_000

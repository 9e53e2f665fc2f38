import type { Random } from '../../../lab/world/random.ts'
import type { NodeName } from '../../protocol/messages.ts'

/** A gray failure of a part, which lasts. `ms`: how much longer each forced write, or each message, takes. */
export type LastingFault = { readonly node: NodeName } & (
  | { readonly kind: 'hung disk' }
  | { readonly kind: 'slow disk' | 'slow link'; readonly ms: number }
  /** No connection to this node can be opened, or none from it. The replies on the others get through. */
  | { readonly kind: 'closed to others' | 'cannot call out' }
)

/** The faults that a world has now. */
export class LastingFaults {
  all: readonly LastingFault[] = []

  hangs(node: NodeName): boolean {
    return this.all.some((fault) => fault.kind === 'hung disk' && fault.node === node)
  }

  diskDelay(node: NodeName): number {
    return this.#delay('slow disk', [node])
  }

  linkDelay(from: NodeName, to: NodeName): number {
    return isClient(from) || isClient(to) ? 0 : this.#delay('slow link', [from, to])
  }

  drops(from: NodeName, to: NodeName): boolean {
    if (isClient(from)) return false
    return this.all.some(
      ({ kind, node }) =>
        (kind === 'closed to others' && node === to) ||
        (kind === 'cannot call out' && node === from),
    )
  }

  #delay(kind: 'slow disk' | 'slow link', nodes: readonly NodeName[]): number {
    return this.all.reduce(
      (sum, fault) => sum + (fault.kind === kind && nodes.includes(fault.node) ? fault.ms : 0),
      0,
    )
  }
}

function isClient(name: NodeName): boolean {
  return name.startsWith('u')
}

/** One or two faults. A delay is far below the vote timeout or well above it: near it, either verdict would be right. */
export function chooseFaults(
  random: Random,
  nodes: readonly NodeName[],
  voteTimeout: number,
): readonly LastingFault[] {
  return Array.from({ length: random.pick([1, 2]) }, (): LastingFault => {
    const node = nodes[random.below(nodes.length)] ?? ''
    const ms = voteTimeout * random.pick([random.between(0.01, 0.1), random.between(1.5, 2)])
    return random.pick<LastingFault>([
      { node, kind: 'hung disk' },
      { node, kind: 'slow disk', ms },
      { node, kind: 'slow link', ms },
      { node, kind: random.pick(['closed to others', 'cannot call out'] as const) },
    ])
  })
}

import { signal } from '@preact/signals'
import { createContext } from 'preact'
import { useContext } from 'preact/hooks'
import type { Name } from '../../world/process.ts'

/** The thing whose menu is open. */
export type Picked =
  | { readonly kind: 'node'; readonly node: Name }
  | { readonly kind: 'message'; readonly id: number }

/** The reason that the open menu gives. The rest of the page does not repeat it. */
export const reasonInMenu = signal<string | null>(null)

/** Opens the menu of a node or of a message. */
export const Picker = createContext<(picked: Picked) => void>(() => undefined)

/** The short name of a node: `1` for a node, `C` or `C1` for a coordinator. */
export function badgeOf(name: Name): string {
  return name.startsWith('c') ? name.toUpperCase() : name.slice(1)
}

/** Stands before the disk of a node, and opens its menu. In the ring, a click on a node that is off wakes it instead. */
export function DiskButton({ node }: { readonly node: Name }) {
  const pick = useContext(Picker)
  return (
    <button
      type="button"
      class="disk-button"
      aria-label={`${badgeOf(node)}: show its state`}
      data-testid={`disk-${node}`}
      onClick={() => pick({ kind: 'node', node })}
    >
      {badgeOf(node)}
    </button>
  )
}

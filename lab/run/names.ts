import type { Name } from '../world/process.ts'

/** Writes `node 1` for `n1`, and so on, in a sentence of a core or of a checker. A file `n1.png` keeps its name. */
export function withNodeNames(text: string, nameOf: (node: Name) => string): string {
  return text.replace(/\b(n\d+|c\d*)\b(?!\.\w)/g, (node) => nameOf(node).toLowerCase())
}

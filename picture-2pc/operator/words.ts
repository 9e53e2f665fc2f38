import { escapeControls } from '../../common/escape-controls.ts'

const MAX_NAMED = 3

/** "1 picture", "2 pictures". */
export function count(number: number, noun: string): string {
  return `${number} ${noun}${number === 1 ? '' : 's'}`
}

/** The first few names of pictures. */
export function some(names: readonly string[]): string {
  const more = names.length > MAX_NAMED ? ` and ${names.length - MAX_NAMED} more` : ''
  return escapeControls(names.slice(0, MAX_NAMED).join(', ')) + more
}

/** "grpc-node1 and grpc-node2". */
export function listed(nodes: readonly { readonly name: string }[]): string {
  const names = nodes.map(({ name }) => name)
  const last = names.pop() ?? ''
  return names.length === 0 ? last : `${names.join(', ')} and ${last}`
}

/** "40 MB", rounded up. */
export function megabytes(bytes: number): string {
  return `${Math.ceil(bytes / 1e6)} MB`
}

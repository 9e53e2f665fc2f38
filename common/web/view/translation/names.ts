// Tells a browser's translator which texts are names. Sentences come from many places as plain strings, so this is
// done where Preact makes its elements.
import { type ComponentChildren, Fragment, h, options, type VNode } from 'preact'

/** An RPC such as `AppendEntries`, a name in quotation marks, or the filename of a picture. */
const NAME =
  /(\b(?:[A-Z][a-z]+){2,}\b|\bAck\b|“[^”]*”|[^\s(]{1,255}\.(?:png|jpe?g|gif|webp|avif)\b)/

/** These can hold only text, so a name in them cannot be set apart. */
const ONLY_TEXT: ReadonlySet<unknown> = new Set(['option', 'textarea'])
/** The labels of a drawing are mostly names, and their room is measured for the English words. */
const DRAWN: ReadonlySet<unknown> = new Set(['text', 'tspan', 'title'])

interface Props {
  children?: ComponentChildren
  translate?: boolean | 'no'
}

/** Call it once, before the page is drawn. */
export function keepNames(): void {
  const next = options.vnode
  options.vnode = (vnode) => {
    mark(vnode as VNode<Props>)
    next?.(vnode)
  }
}

function mark({ type, props }: VNode<Props>): void {
  if ((typeof type !== 'string' && type !== Fragment) || props.translate !== undefined) return
  // SVG has no property `translate`, so there the value becomes the attribute.
  if (DRAWN.has(type)) props.translate = 'no'
  // What users have written stands in a <bdi>.
  else if (type === 'bdi') props.translate = false
  else if (ONLY_TEXT.has(type)) props.translate = !NAME.test(String(props.children))
  else if (props.children !== undefined && type !== 'x-text')
    props.children = marked(props.children)
}

function marked(child: ComponentChildren): ComponentChildren {
  if (Array.isArray(child)) return child.map(marked)
  if (typeof child !== 'string' || !NAME.test(child)) return child
  // No style applies to these elements. The outer one keeps the text one item of a flex box or a grid.
  const parts = child
    .split(NAME)
    .map((part, at) => (at % 2 === 0 ? part : h('x-name', { translate: false }, part)))
  return h('x-text', null, parts)
}

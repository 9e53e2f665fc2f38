// A browser's translator puts nodes of its own in the place of text nodes. Preact would go on writing to the replaced
// ones, and the page would show an old state for ever. So each replaced text node is put back, empty, beside its
// translation. When Preact changes it or its neighbours, the translation is removed, and the translator begins anew.
import { options } from 'preact'

/** What the translator has added. */
const translations = new WeakSet<Node>()
/** The text of each node that was emptied. */
const originals = new WeakMap<Node, string>()
/** The elements that have such children. */
const translated = new WeakSet<Node>()

/** Call it once. `drawFirst` draws the page into `root`, and `redraw` runs each later drawing. */
export function keepTextCurrent(
  root: Element,
  drawFirst: () => void,
  redraw: (draw: () => void) => void,
): void {
  const byTranslator = (records: readonly MutationRecord[]) => {
    // A signal writes to its text node without a render. No translator writes to an empty one.
    const bySignals = records.filter(({ target }) => originals.has(target))
    const parents = records.filter(({ type }) => type === 'childList').map(({ target }) => target)
    for (const parent of new Set(parents)) {
      if (parent instanceof Element && !isInTranslation(parent)) putBack(parent, records)
    }
    byPreact(bySignals)
    observer.takeRecords()
  }
  const observer = new MutationObserver(byTranslator)
  // What changes while Preact draws is its own work. All else is the translator's.
  options.debounceRendering = (draw) =>
    queueMicrotask(() => {
      byTranslator(observer.takeRecords())
      redraw(draw)
      byPreact(observer.takeRecords())
      observer.takeRecords()
    })
  drawFirst()
  observer.observe(root, { subtree: true, childList: true, characterDataOldValue: true })
}

function byPreact(records: readonly MutationRecord[]): void {
  const written = records.filter(({ type }) => type === 'characterData')
  for (const { target } of written) originals.delete(target)
  for (const { type, target } of records) {
    const parent = type === 'childList' ? target : target.parentNode
    if (parent !== null && translated.has(parent)) dropTranslation(parent)
  }
}

function dropTranslation(parent: Node): void {
  translated.delete(parent)
  for (const child of [...parent.childNodes]) {
    if (translations.has(child)) child.remove()
    else if (originals.has(child)) child.nodeValue = originals.get(child) ?? ''
    originals.delete(child)
  }
}

/** Makes Preact's nodes the children of this element again, in their order. */
function putBack(parent: Element, records: readonly MutationRecord[]): void {
  const own = childrenBefore(parent, records).filter((child) => !translations.has(child))
  const added = [...parent.childNodes].filter((child) => !own.includes(child))
  for (const child of added) translations.add(child)
  translated.add(parent)
  const elements = own.filter((child) => child instanceof Element)
  const kept = [...parent.children].filter((child) => !translations.has(child))
  let next: Node | null = null
  for (const child of own.toReversed()) {
    if (child instanceof Text) keepEmpty(child, parent, next, records)
    if (child.parentNode === parent) next = child
  }
  if (elements.some((element, at) => element !== kept[at])) {
    // The translator has moved elements to suit its grammar, and Preact could not follow. This text stays English.
    parent.setAttribute('translate', 'no')
    parent.replaceChildren(...own)
    dropTranslation(parent)
  } else if (added.length === 0) dropTranslation(parent) // The viewer wants the original again.
}

/** If the translator has taken or rewritten this text node, a copy takes over, and the node is put back empty. */
function keepEmpty(
  text: Text,
  parent: Element,
  next: Node | null,
  records: readonly MutationRecord[],
): void {
  const rewritten = records.find(({ target }) => target === text)
  if (text.parentNode === parent && rewritten === undefined) return
  if (!originals.has(text)) originals.set(text, rewritten?.oldValue ?? text.data)
  const copy = text.cloneNode()
  translations.add(copy)
  text.replaceWith(copy)
  text.data = ''
  parent.insertBefore(text, next)
}

/** The children that this element had before these changes. */
function childrenBefore(parent: Node, records: readonly MutationRecord[]): readonly Node[] {
  let children: readonly Node[] = [...parent.childNodes]
  for (const { target, addedNodes, removedNodes, previousSibling } of records.toReversed()) {
    if (target !== parent) continue
    const added = new Set(addedNodes)
    const rest = children.filter((child) => !added.has(child))
    const at = previousSibling === null ? 0 : rest.indexOf(previousSibling) + 1
    children = rest.toSpliced(at, 0, ...removedNodes)
  }
  return children
}

function isInTranslation(node: Node | null): boolean {
  return node !== null && (translations.has(node) || isInTranslation(node.parentNode))
}

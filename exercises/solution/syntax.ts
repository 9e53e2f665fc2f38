// Turns the learner's file into the body of a function. Every line keeps its number, for errors and breakpoints.
import { type AnyNode, getLineInfo, type Node, parse } from 'acorn'
import { full, fullAncestor } from 'acorn-walk'
import { transpile } from './transpile.ts'
import { UsageError } from './usage-error.ts'

export const NO_WAITING =
  'A handler runs to its end at once, so it cannot use async, await or promises: continue in onMessage or onTimer.'
export const NO_IMPORTS =
  'The file must stand alone, so it cannot use require, or import anything but types.'

export function isJavaScript(path: string): boolean {
  return /\.[cm]?js$/i.test(path)
}

/** The result has no types. It exports through `exports`, and its loops call `__watchLoop`. */
export function toFunctionBody(source: string, path: string): string {
  const { code, tree } = parsed(source.replace(/^\ufeff?#!.*/, ''), path)
  full(tree, (node) => {
    const reason = whyRefused(node)
    if (reason !== null) throw new UsageError(reason, getLineInfo(code, node.start).line)
  })
  return withWatchedLoops(code, tree)
}

function parsed(source: string, path: string): { code: string; tree: Node } {
  try {
    const code = transpile(source, !isJavaScript(path))
    return { code, tree: parse(code, { ecmaVersion: 'latest', sourceType: 'module' }) }
  } catch (error) {
    const { message, loc } = error as Error & { readonly loc?: { readonly line: number } }
    const problem = message.replace(/\.? \(\d+:\d+\)$/, '')
    const sentence = problem.includes("'await'") ? NO_WAITING : `Syntax error: ${problem}.`
    throw new UsageError(sentence, loc?.line)
  }
}

function whyRefused(node: AnyNode): string | null {
  if (node.type === 'AwaitExpression' || ('async' in node && node.async)) return NO_WAITING
  if (node.type === 'ForOfStatement' && node.await) return NO_WAITING
  if (node.type === 'ImportExpression') return NO_IMPORTS
  return node.type === 'MetaProperty' && node.meta.name === 'import' ? NO_IMPORTS : null
}

/** `while (a) b` becomes `{const __loop = __watchLoop(LINE); while (a) {__loop.turn(); b}}`. */
function withWatchedLoops(code: string, tree: Node): string {
  const characters = code.split('')
  // Inner nodes are visited first, so each wrapper goes around the earlier ones.
  const wrap = ({ start, end }: Node, before: string, after: string) => {
    characters[start] = before + characters[start]
    characters[end - 1] += after
  }
  const watch = ({ start }: Node) => `__watchLoop(${getLineInfo(code, start).line})`
  fullAncestor(tree, (node, _state, ancestors) => {
    const [body, callback] = [bodyOfLoop(node), callbackOfForEach(node)]
    if (callback !== null) wrap(callback, `${watch(callback)}.each(`, ')')
    if (body === null) return
    wrap(body, '{__loop.turn(); ', '}')
    // `continue LABEL` needs the label directly before its loop.
    const parent = ancestors.findLastIndex((it) => it !== node && it.type !== 'LabeledStatement')
    wrap(ancestors[parent + 1] ?? node, `{const __loop = ${watch(node)}; `, '}')
  })
  return characters.join('')
}

function bodyOfLoop(node: AnyNode): Node | null {
  const isWhile = node.type === 'WhileStatement' || node.type === 'DoWhileStatement'
  const isFor = node.type === 'ForStatement' || node.type === 'ForOfStatement'
  return isWhile || isFor ? node.body : null
}

/** The `forEach` of a Set or Map never ends if its callback keeps adding to it. */
function callbackOfForEach(node: AnyNode): Node | null {
  if (node.type !== 'CallExpression' || node.callee.type !== 'MemberExpression') return null
  const { property } = node.callee
  const [first] = node.arguments
  if (property.type !== 'Identifier' || property.name !== 'forEach') return null
  return first === undefined || first.type === 'SpreadElement' ? null : first
}

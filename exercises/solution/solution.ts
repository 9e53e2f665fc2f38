import assert from 'node:assert/strict'
import { compileFunction } from 'node:vm'
import { globalsOf, type Host } from './globals.ts'
import { toFunctionBody } from './syntax.ts'
import { UsageError } from './usage-error.ts'

/** The functions of a running node. Each exercise needs only some of them. */
export interface Handlers {
  onMessage(from: string, message: unknown): void
  onTimer(name: string): void
  onCommand(command: string): void
  onBegin(transaction: string): void
  state(): unknown
}

type Exports = Partial<Handlers> & { readonly default?: Partial<Handlers> }
type Body = (io: object, module: { exports: Exports }, exports: Exports) => Partial<Handlers>

/** The learner's file, compiled. It serves one simulation at a time: the last one that has started a node. */
export class Solution {
  readonly #needed: readonly (keyof Handlers)[]
  readonly #body: Body
  #host: Host | null = null

  constructor(source: string, path: string, needed: readonly (keyof Handlers)[]) {
    this.#needed = needed
    const globals = globalsOf(() => this.#host ?? assert.fail('no node has been started'))
    const declared = needed.map((name) => `${name}: typeof ${name} === 'function' && ${name}`)
    // The file is an inner function, so that its own names may hide those of the globals.
    const code = `return (io, module, exports) => {${toFunctionBody(source, path)}\n;return {${declared}}}`
    try {
      const withGlobals = compileFunction(code, Object.keys(globals), { filename: path })
      this.#body = withGlobals(...Object.values(globals))
    } catch (error) {
      const { message, stack } = error as SyntaxError
      throw Object.assign(new UsageError(`Syntax error: ${message}.`), { stack })
    }
  }

  /** Runs the file from the top. */
  start(io: object, host: Host): Handlers {
    this.#host = host
    const module: { exports: Exports } = { exports: {} }
    const declared = this.#body(io, module, module.exports)
    const owners = [module.exports, declared, module.exports.default]
    const handlers: Partial<Record<keyof Handlers, unknown>> = {}
    for (const name of this.#needed) {
      const owner = owners.find((each) => typeof each?.[name] === 'function')
      if (owner === undefined) throw new UsageError(`This exercise needs a function ${name}.`)
      handlers[name] = owner[name]?.bind(owner)
    }
    return handlers as Handlers
  }
}

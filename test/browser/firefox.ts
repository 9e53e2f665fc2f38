import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { WebSocket } from 'undici'
import { eventually } from '../support/child.ts'
import { findProgram } from './chromium.ts'

interface Reply {
  readonly id?: number
  readonly error?: string
  readonly message?: string
  readonly result?: unknown
}

/**
 * The path of a Firefox on this machine. The other tests use Playwright, which can drive only its own build of Firefox.
 */
export function findFirefox(): string | null {
  return findProgram(['firefox-esr', 'firefox'])
}

/** One page in a Firefox without a window. It is controlled by the WebDriver BiDi standard. */
export class Firefox implements AsyncDisposable {
  readonly #child: ChildProcess
  readonly #profile: string
  readonly #socket: WebSocket
  readonly #waiting = new Map<number, (reply: Reply) => void>()
  #lastId = 0
  #context = ''

  private constructor(child: ChildProcess, profile: string, socket: WebSocket) {
    this.#child = child
    this.#profile = profile
    this.#socket = socket
    socket.addEventListener('message', ({ data }) => {
      const reply: Reply = JSON.parse(String(data))
      this.#waiting.get(reply.id ?? 0)?.(reply)
      this.#waiting.delete(reply.id ?? 0)
    })
  }

  static async open(program: string, url: string): Promise<Firefox> {
    const profile = await mkdtemp(join(tmpdir(), 'firefox-'))
    const words = [
      '--headless',
      '--no-remote',
      '--profile',
      profile,
      '--remote-debugging-port',
      '0',
    ]
    const child = spawn(program, words, { stdio: ['ignore', 'ignore', 'pipe'] })
    const socket = new WebSocket(`${await listening(child)}/session`)
    await once(socket, 'open')
    const firefox = new Firefox(child, profile, socket)
    await firefox.#call('session.new', { capabilities: {} })
    const tree = (await firefox.#call('browsingContext.getTree', {})) as {
      contexts: readonly { context: string }[]
    }
    firefox.#context = tree.contexts[0]?.context ?? ''
    const viewport = { width: 1280, height: 800 }
    await firefox.#call('browsingContext.setViewport', { context: firefox.#context, viewport })
    await firefox.#call('browsingContext.navigate', {
      context: firefox.#context,
      url,
      wait: 'complete',
    })
    return firefox
  }

  /** Runs a script in the page and returns its result: text, a number, true or false. */
  async evaluate(expression: string): Promise<unknown> {
    const target = { context: this.#context }
    const answer = await this.#call('script.evaluate', { expression, target, awaitPromise: true })
    const { type, result, exceptionDetails } = answer as {
      type: string
      result?: { value?: unknown }
      exceptionDetails?: { text: string }
    }
    if (type === 'exception') throw new Error(exceptionDetails?.text)
    return result?.value
  }

  /** Waits for the element, and clicks in the middle of it. */
  async click(selector: string): Promise<void> {
    const middle = `(() => {
      const box = document.querySelector(${JSON.stringify(selector)})?.getBoundingClientRect()
      return box ? [box.x + box.width / 2, box.y + box.height / 2].map(Math.round).join(' ') : ''
    })()`
    await eventually(selector, async (see) => see(await this.evaluate(middle)) !== '')
    const [x, y] = String(await this.evaluate(middle))
      .split(' ')
      .map(Number)
    const actions = [
      { type: 'pointerMove', x, y },
      { type: 'pointerDown', button: 0 },
      { type: 'pointerUp', button: 0 },
    ]
    const context = this.#context
    const mouse = { type: 'pointer', id: 'mouse', actions }
    await this.#call('input.performActions', { context, actions: [mouse] })
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const gone = once(this.#child, 'exit')
    this.#socket.close()
    this.#child.kill()
    await gone
    await rm(this.#profile, { recursive: true, force: true, maxRetries: 5 })
  }

  async #call(method: string, params: object): Promise<unknown> {
    this.#lastId += 1
    const id = this.#lastId
    const reply = new Promise<Reply>((resolve) => {
      this.#waiting.set(id, resolve)
    })
    this.#socket.send(JSON.stringify({ id, method, params }))
    const { error, message, result } = await reply
    if (error !== undefined) throw new Error(`${method}: ${error}: ${message}`)
    return result
  }
}

/** Resolves with the address at which Firefox accepts commands. */
async function listening(child: ChildProcess): Promise<string> {
  if (child.stderr === null) throw new Error('Firefox has no output')
  for await (const line of createInterface(child.stderr)) {
    const address = /WebDriver BiDi listening on (ws:\S+)/.exec(line)?.[1]
    if (address === undefined) continue
    child.stderr.resume()
    return address
  }
  throw new Error('Firefox ended before it took commands')
}

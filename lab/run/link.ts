import type { Name } from '../world/process.ts'
import type { Action, TimedAction } from '../world/world.ts'

/** The content of a link. Everybody who opens it in the same build sees the same run. */
export interface Link<Request> {
  readonly lesson: string
  /** The build that made the link. In another build, the same actions may lead to another run. */
  readonly build: string
  readonly bug: string | null
  /** The last moment that was shown, in milliseconds of the run. A recording opens at this moment. */
  readonly until: number
  readonly actions: readonly TimedAction<Request>[]
}

/** Encodes a request as words, and decodes it. The words contain no space, dot or tilde. */
export interface RequestCodec<Request> {
  write(request: Request): readonly string[]
  /** Returns null if the words are not a request. */
  read(words: readonly string[]): Request | null
}

/** Limits for links, so that a bad link cannot keep the page busy for long. */
const MAX_ACTIONS = 1_000
const LONGEST_MS = 30 * 60_000

/** Writes a link as `lesson/build/bug/until/at.kind.node…~at.kind…`. It is the last part of a URL. */
export function writeLink<Request>(link: Link<Request>, words: RequestCodec<Request>): string {
  const { lesson, build, bug, until, actions } = link
  const done = actions.map((action) => [action.at, action.kind, ...rest(action, words)].join('.'))
  return [lesson, build, bug ?? '-', until, done.join('~')].join('/')
}

function rest<Request>(action: Action<Request>, words: RequestCodec<Request>): readonly unknown[] {
  switch (action.kind) {
    case 'cut':
    case 'join':
      return [action.a, action.b]
    case 'drop':
    case 'delay':
    case 'copy':
      return [action.message]
    case 'ask':
      return [action.node, ...words.write(action.request)]
    default:
      return [action.node]
  }
}

/** The id of the lesson in a link. Empty if there is none. */
export function lessonOf(text: string): string {
  return text.split('/')[0] ?? ''
}

/**
 * Returns null if the link is malformed or was not made by this page. `nodes` are the nodes of the lesson.
 * `recorded` is the length of its recording, if it has one.
 */
export function readLink<Request>(
  text: string,
  nodes: readonly Name[],
  words: RequestCodec<Request>,
  recorded = 0,
): Link<Request> | null {
  const [lesson = '', build = '', bug = '', end = '', done = ''] = text.split('/')
  const until = wholeNumber(end)
  const parts = done === '' ? [] : done.split('~')
  if (until === null || until > recorded + LONGEST_MS || parts.length > MAX_ACTIONS) return null
  const actions: TimedAction<Request>[] = []
  for (const part of parts) {
    const [time = '', kind = '', ...more] = part.split('.')
    const at = wholeNumber(time)
    const action = actionOf(kind, more, nodes, words)
    const isInOrder = at !== null && at >= (actions.at(-1)?.at ?? 0) && at <= until
    if (!isInOrder || action === null) return null
    actions.push({ ...action, at })
  }
  return { lesson, build, bug: bug === '-' ? null : bug, until, actions }
}

function wholeNumber(text: string): number | null {
  return /^\d{1,10}$/.test(text) ? Number(text) : null
}

function actionOf<Request>(
  kind: string,
  more: readonly string[],
  nodes: readonly Name[],
  words: RequestCodec<Request>,
): Action<Request> | null {
  const [a = '', b = ''] = more
  switch (kind) {
    case 'cut':
    case 'join':
      return nodes.includes(a) && nodes.includes(b) ? { kind, a, b } : null
    case 'drop':
    case 'delay':
    case 'copy': {
      const message = wholeNumber(a)
      return message === null ? null : { kind, message }
    }
    case 'start':
    case 'crash':
    case 'pause':
    case 'resume':
    case 'wipe':
      return nodes.includes(a) ? { kind, node: a } : null
    case 'ask': {
      const request = words.read(more.slice(1))
      return nodes.includes(a) && request !== null ? { kind, node: a, request } : null
    }
    default:
      return null
  }
}

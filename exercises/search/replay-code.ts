// A run as one word for `--replay`, such as `2-3-17-0.w0.d1-1-0+2`. Dots divide its parts.
// The first part has the stage, the size, the seed, and 1 if the liveness phase follows. Each other part is a step: the first
// letter of its kind, the place of its node, its message or request, and after `+` the effects before a crash.
import type { Exercise } from '../exercise.ts'
import type { Action, Step } from '../simulation/step.ts'
import type { Solution } from '../solution/solution.ts'
import type { Run, Setup } from './run.ts'

const SETUP = /^(\d\d?)-([3-9])-(\d{1,16})-([01])$/
const STEP = /^(?:[wc]\d|d\d-\d{1,4}-\d{1,4}|a\d-\w{1,8}(?:-\w\d)?)(?:\+\d)?$/

/** The run must have a trace. */
export function writeReplayCode({ setup, steps, arrived, world }: Run): string {
  const { exercise, stage, size, seed, liveness } = setup
  const sent = world.trace?.flatMap((entry) => entry.sent) ?? []
  const parts = steps.map(({ node, action, crashAfter }, at) => {
    const words: unknown[] = [`${action.kind[0]}${exercise.ids.indexOf(node)}`]
    const message = arrived[at]
    if (message) {
      const siblings = sent.filter(({ to, sentBy }) => to === node && sentBy === message.sentBy)
      words.push(steps.findIndex(({ id }) => id === message.sentBy) + 1, siblings.indexOf(message))
    }
    if (action.kind === 'ask') words.push(action.request.name, action.request.refuser)
    const part = words.filter((word) => word !== null).join('-')
    return crashAfter === null ? part : `${part}+${crashAfter}`
  })
  const head = [exercise.stages.indexOf(stage) + 1, size, seed, liveness === 'none' ? 0 : 1]
  return [head.join('-'), ...parts].join('.')
}

/** Null: this is no run of this exercise. */
export function readReplayCode(
  code: string,
  exercise: Exercise,
  solution: Solution,
): { setup: Setup; steps: readonly Step[] } | null {
  const [head = '', ...parts] = code.split('.')
  const [, number = 0, size = 0, seed = 0, hasLiveness] = SETUP.exec(head)?.map(Number) ?? []
  const stage = exercise.stages[number - 1]
  if (stage === undefined || size > exercise.ids.length) return null
  const steps: Step[] = []
  for (const part of parts) {
    const node = exercise.ids.slice(0, size)[Number(part[1])]
    if (!STEP.test(part) || node === undefined) return null
    const [action = '', effects] = part.split('+')
    const crashAfter = effects === undefined ? null : Number(effects)
    steps.push({ id: steps.length + 1, node, action: actionOf(action), crashAfter })
  }
  const liveness = hasLiveness === 1 ? 'full' : 'none'
  return { setup: { exercise, solution, stage, size, seed, liveness }, steps }
}

function actionOf(text: string): Action {
  const [, first = '', second = null] = text.split('-')
  if (text.startsWith('w')) return { kind: 'wait' }
  if (text.startsWith('c')) return { kind: 'crash' }
  if (text.startsWith('a')) return { kind: 'ask', request: { name: first, refuser: second } }
  return { kind: 'deliver', message: { sentBy: Number(first), nth: Number(second) } }
}

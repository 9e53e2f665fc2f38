import { connect } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { isInUse } from '../../common/disk/in-use.ts'
import { catalogue } from '../../common/errors.ts'
import { type InventoryNode, isLocal, Refusal } from '../../common/operator/maintenance.ts'
import { reasonOf } from '../shell/reason.ts'
import type { ProcessState } from './description.ts'
import { directoryOf } from './local-disk.ts'

/** A node on a slow machine gets this long to answer. */
export const ANSWER_TIMEOUT_MS = 15_000
/** A process that turns calls away gets this long, because it may be starting. */
const STARTING_MS = 5000
/** A call that fails later than this was not turned away, but has waited in vain. */
const WAITED_MS = 3000
const CONNECT_MS = 3000

export interface Silence {
  readonly process: Exclude<ProcessState, 'answers'>
  readonly silence: string
  /** It has opened its port, and so its data directory too, but that directory is not locked. */
  readonly hasLostItsLock: boolean
  readonly isStalled?: true
}

/** Asks a node until it answers, or until it is clear why it does not. A Refusal of `ask` is passed on. */
export async function probe<Answer>(
  node: InventoryNode,
  ask: (deadlineMs: number) => Promise<Answer>,
): Promise<{ readonly answer: Answer } | Silence> {
  const isLocked = async () => isLocal(node) && (await isInUse(directoryOf(node)))
  const stopped = { process: isLocal(node) ? 'stopped' : 'unknown', hasLostItsLock: false } as const
  // Whoever answers at its address is of another cluster.
  if (node.hasProcess === false && !(await isLocked())) return { ...stopped, silence: 'it is down' }
  const began = performance.now()
  let hasWaited = false
  for (;;) {
    const asked = performance.now()
    let silence: string
    try {
      return { answer: await ask(Math.max(WAITED_MS + 100, ANSWER_TIMEOUT_MS - (asked - began))) }
    } catch (error) {
      if (error instanceof Refusal) throw error
      silence = reasonOf(error)
    }
    if (silence.startsWith(catalogue.DISK_STALLED.message)) {
      return {
        process: 'hangs',
        silence: 'its disk finishes no work',
        hasLostItsLock: false,
        isStalled: true,
      }
    }
    hasWaited ||= performance.now() - asked > WAITED_MS
    const [listens, hasLock] = await Promise.all([acceptsConnections(node.grpc), isLocked()])
    // A port that turns calls away may belong to another program, unless the directory cannot be seen.
    const exists = hasLock || node.hasProcess === true || (listens && (hasWaited || !isLocal(node)))
    if (!exists) return { ...stopped, silence }
    const hangs = listens && hasWaited
    if (performance.now() - began > (hangs ? ANSWER_TIMEOUT_MS : STARTING_MS)) {
      const hasLostItsLock = listens && isLocal(node) && !hasLock
      return { process: hangs ? 'hangs' : 'unreachable', silence, hasLostItsLock }
    }
    await sleep(200)
  }
}

/** The kernel accepts a connection also for a process that is paused or stuck. */
function acceptsConnections(address: string): Promise<boolean> {
  const at = address.lastIndexOf(':')
  const host = address.slice(0, at).replace(/^\[|\]$/g, '')
  return new Promise((resolve) => {
    const socket = connect({ host, port: Number(address.slice(at + 1)), timeout: CONNECT_MS })
    const end = (accepts: boolean) => () => {
      socket.destroy()
      resolve(accepts)
    }
    socket.on('connect', end(true)).on('error', end(false)).on('timeout', end(false))
  })
}

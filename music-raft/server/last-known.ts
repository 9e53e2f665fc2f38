/** A sound disk answers long before this. */
const WAIT_MS = 500

/**
 * For what a status asks the disk. A disk that hangs must not keep the node from saying so. The returned function
 * resolves with the last answer if the next one takes too long, and asks nothing more until that has come.
 */
export function orLastKnown<T>(ask: () => Promise<T>, atFirst: T): () => Promise<T> {
  let last = atFirst
  let asking: Promise<T> | null = null
  return () => {
    asking ??= new Promise<T>((resolve, reject) => {
      // After a pause of the process, an answer that has arrived meanwhile comes first.
      const late = setTimeout(() => setImmediate(() => resolve(last)), WAIT_MS)
      ask()
        .then((answer) => {
          last = answer
          resolve(answer)
        }, reject)
        .finally(() => {
          clearTimeout(late)
          asking = null
        })
    })
    return asking
  }
}

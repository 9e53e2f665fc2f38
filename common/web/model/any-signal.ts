/**
 * `AbortSignal.any`, which Safari has only since 17.4. It listens to all of the signals until one aborts, so one of them
 * must abort in the end.
 */
export function anySignal(signals: readonly AbortSignal[]): AbortSignal {
  const any = new AbortController()
  for (const each of signals) {
    const abort = () => any.abort(each.reason)
    if (each.aborted) abort()
    else each.addEventListener('abort', abort, { signal: any.signal })
  }
  return any.signal
}

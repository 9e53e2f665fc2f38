import { useEffect, useState } from 'preact/hooks'
import { parsed } from '../model/json.ts'
import { server } from '../server.ts'

/** A node may wait two seconds for another, twice. */
const TIMEOUT_MS = 10_000
const MIN_REST_MS = 500
/** A whole class shares one Wi-Fi. With the events, this keeps a guest's page below 10 kB/s. */
const GUEST_BYTES_PER_SECOND = 2000

/** Until when a guest's page reads nothing that the viewer has not asked for. */
let restsUntil = 0

/** The JSON at this address. Null if there is none. */
export async function fetchJson(url: string): Promise<unknown> {
  try {
    const response = await fetch(url, {
      cache: 'no-store',
      signal: AbortSignal.timeout(TIMEOUT_MS),
    })
    const text = await response.text()
    const costMs = server.peek().isGuest ? (1000 * text.length) / GUEST_BYTES_PER_SECOND : 0
    restsUntil = Math.max(restsUntil, performance.now()) + costMs
    return response.ok ? parsed(text) : null
  } catch {
    return null
  }
}

/** Resolves when the page may read something by itself again. */
export async function rested(leastMs = 0): Promise<void> {
  for (let ms = leastMs; ms > 0 || performance.now() < restsUntil; ms = 0) {
    await new Promise((resolve) =>
      setTimeout(resolve, Math.max(ms, restsUntil - performance.now())),
    )
  }
}

/**
 * The JSON at this address: undefined until the first answer, and null if it is no JSON. It is read again after `version`
 * has changed, but one request at a time and with a rest in between. While `url` is null, nothing is read.
 */
export function useFetched(url: string | null, version: unknown): unknown {
  const [last, setLast] = useState<{ readonly body: unknown } | null>(null)
  const [reader] = useState(() => ({ url, isDue: false, isBusy: false }))
  useEffect(() => {
    Object.assign(reader, { url, isDue: true })
    const read = async () => {
      reader.isBusy = true
      while (reader.isDue && reader.url !== null) {
        reader.isDue = false
        setLast({ body: await fetchJson(reader.url) })
        await rested(MIN_REST_MS)
      }
      reader.isBusy = false
    }
    if (!reader.isBusy) void read()
    return () => {
      reader.isDue = false
    }
  }, [reader, url, version])
  return last?.body
}

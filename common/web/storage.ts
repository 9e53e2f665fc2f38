/** What the browser has refused to store. It is forgotten when the page is closed. */
const unstored = new Map<string, string>()

/** `localStorage`, which may be forbidden or full. */
export const storage = {
  keys: () => Object.keys(allowed() ?? {}),
  get: (key: string) => unstored.get(key) ?? allowed()?.getItem(key) ?? null,
  set(key: string, text: string | null): void {
    unstored.delete(key)
    try {
      if (text === null) localStorage.removeItem(key)
      else localStorage.setItem(key, text)
    } catch {
      if (text !== null) unstored.set(key, text)
    }
  },
}

function allowed(): Storage | null {
  try {
    return localStorage
  } catch {
    return null
  }
}

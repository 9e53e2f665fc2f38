import { signal } from '@preact/signals'

const KEY = 'lab-finished'

/** The lessons whose goal was reached in this browser. */
export const finished = signal<ReadonlySet<string>>(stored())

addEventListener('storage', () => {
  finished.value = stored()
})

export function finish(lesson: string): void {
  // Another tab may have added a mark.
  finished.value = new Set([...finished.value, ...stored(), lesson])
  try {
    localStorage.setItem(KEY, [...finished.value].join(' '))
  } catch {
    // The browser may forbid storage. Then the marks disappear when the page is closed.
  }
}

function stored(): ReadonlySet<string> {
  try {
    return new Set(localStorage.getItem(KEY)?.split(' '))
  } catch {
    return new Set()
  }
}

import { signal } from '@preact/signals'
import { storage } from './storage.ts'

export type Theme = 'auto' | 'light' | 'dark'

const THEMES: readonly Theme[] = ['auto', 'light', 'dark']
const KEY = 'theme'

/** The theme that the viewer chose. `auto` follows the system. */
export const theme = signal<Theme>(THEMES.find((each) => each === storage.get(KEY)) ?? 'auto')

/** Call once, before the first rendering. */
export function initTheme(): void {
  theme.subscribe((chosen) => {
    const { dataset } = document.documentElement
    if (chosen === 'auto') delete dataset['theme']
    else dataset['theme'] = chosen
  })
}

export function nextTheme(): void {
  const index = THEMES.indexOf(theme.value)
  theme.value = THEMES[(index + 1) % THEMES.length] ?? 'auto'
  storage.set(KEY, theme.value)
}

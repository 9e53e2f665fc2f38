import { signal } from '@preact/signals'

/** Whether the viewer has last used the mouse or a finger, and not Tab or Enter. Space then plays, whatever has the focus. */
export const hasClicked = signal(false)

export function watchPointer(): void {
  addEventListener('pointerdown', () => {
    hasClicked.value = true
  })
  const onKey = ({ key }: KeyboardEvent) => {
    if (key === 'Tab' || key === 'Enter') hasClicked.value = false
  }
  // Before the key opens a menu.
  addEventListener('keydown', onKey, { capture: true })
}

// The words for a click that was not taken. They stand beside the click, and let further clicks through.
const SHOWN_MS = 6000
/** A finger hides this much around its tip. */
const FINGER_PX = 28
const NOTICES =
  '.notice, .toast, .changes, .latest-change:not(:empty), .banner, .playing-next, .top'

let shown: { readonly line: HTMLElement; readonly x: number; readonly y: number } | null = null

export function sayNotTaken(click: MouseEvent, why: string): void {
  hideNotTaken()
  const line = document.createElement('p')
  line.className = 'not-taken'
  line.setAttribute('role', 'alert')
  line.textContent = `${why}, so this click was not taken.`
  // A modal dialog lies above all that is outside it.
  const target = click.target as Element
  ;(target.closest('dialog') ?? document.body).append(line)
  const { x, y } = click.x === 0 ? target.getBoundingClientRect() : click // a key has no place
  shown = { line, x, y }
  placeNotTaken()
  setTimeout(() => line.remove(), SHOWN_MS)
}

export function hideNotTaken(): void {
  shown?.line.remove()
  shown = null
}

/** Moves the words to the nearest place above or below the click where they cover no notice. */
export function placeNotTaken(): void {
  if (!shown?.line.isConnected) return
  const { line, x, y } = shown
  const { offsetWidth: width, offsetHeight: height } = line
  const left = Math.max(0, Math.min(x - width / 2, document.body.clientWidth - width))
  const notices = [...(line.parentElement?.querySelectorAll(NOTICES) ?? [])]
  const boxes = notices.map((notice) => notice.getBoundingClientRect())
  const taken = boxes.filter((box) => box.left < left + width && left < box.right)
  const edges = [{ top: y - FINGER_PX, bottom: y + FINGER_PX }, ...taken]
  const [top = y] = edges
    .flatMap((edge) => [edge.top - height - 1, edge.bottom + 1])
    .filter((top) => top >= 0 && top + height <= innerHeight)
    .filter((top) => edges.every((edge) => edge.bottom <= top || top + height <= edge.top))
    .sort((a, b) => Math.abs(a + height - y) - Math.abs(b + height - y))
  line.style.translate = `${left}px ${top}px`
}

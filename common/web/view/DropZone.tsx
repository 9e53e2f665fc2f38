import { useSignal } from '@preact/signals'
import type { ComponentChildren } from 'preact'
import { useLayoutEffect } from 'preact/hooks'
import { Icon } from './Icon.tsx'

interface DropZoneProps {
  readonly title: string
  readonly children: ComponentChildren
  take(dropped: DataTransfer): void
}

/** Takes files that are dropped anywhere on the page, and covers the page while they are held over it. */
export function DropZone({ title, children, take }: DropZoneProps) {
  const isOver = useSignal(false)
  useLayoutEffect(() => {
    const end = new AbortController()
    const listener = (event: DragEvent) => {
      const { type, dataTransfer, relatedTarget } = event
      if (dataTransfer?.types.includes('Files') !== true) return
      event.preventDefault()
      isOver.value = type === 'dragover' || (type === 'dragleave' && relatedTarget !== null)
      if (type === 'drop') take(dataTransfer)
    }
    for (const type of ['dragover', 'dragleave', 'drop'] as const) {
      addEventListener(type, listener, { signal: end.signal })
    }
    return () => end.abort()
  }, [isOver, take])
  if (!isOver.value) return null
  return (
    <div class="drop" data-testid="drop-zone">
      <Icon name="upload" />
      <strong>{title}</strong>
      {children}
    </div>
  )
}

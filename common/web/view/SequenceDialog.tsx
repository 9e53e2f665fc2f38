import { type ComponentChildren, h, type VNode } from 'preact'
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks'
import { type Band, drawingOf, FONT, type Shape } from '../../sequence/drawing.ts'
import { fitMermaid } from '../../sequence/mermaid.ts'
import type { Sequence } from '../../sequence/sequence.ts'
import { toSvg } from '../../sequence/svg.ts'
import { printable, remarksOf, sentenceOf, timeOf } from '../../sequence/words.ts'
import { counted } from '../model/wording.ts'
import { Dialog } from './Dialog.tsx'
import { Button } from './parts.tsx'
import { Scroll } from './Scroll.tsx'

interface SequenceDialogProps {
  readonly title: string
  /** The diagram, or a sentence that says why there is none yet. */
  readonly sequence: Sequence | string
  /** The name of the saved file, without `.svg`. */
  readonly filename: string
  /** Stands above the diagram. */
  readonly children?: ComponentChildren
  readonly testId?: string
  onClose(): void
}

/** Shows a sequence diagram, and lets the viewer take it away. */
export function SequenceDialog(props: SequenceDialogProps) {
  const { title, sequence, filename, children, testId = 'diagram', onClose } = props
  const [said, say] = useState('')
  const foot = typeof sequence !== 'string' && (
    <>
      <span class="sequence-said" role="status">
        {said}
      </span>
      <Button icon="copy" onClick={() => void copy(sequence).then(say)}>
        Copy as Mermaid
      </Button>
      <Button icon="download" onClick={() => save(toSvg(sequence), `${filename}.svg`)}>
        Save as SVG
      </Button>
    </>
  )
  return (
    <Dialog title={title} wide foot={foot || undefined} testId={testId} onClose={onClose}>
      {children}
      {typeof sequence === 'string' ? (
        <p role="status">{sequence}</p>
      ) : (
        <Figure sequence={sequence} />
      )}
    </Dialog>
  )
}

/** In pixels. A dialog that is not open yet cannot be measured. */
const DIALOG_MARGINS = 64

/** The names of the lanes stay in sight while the rows scroll. A screen reader gets the rows as a list. */
function Figure({ sequence }: { readonly sequence: Sequence }) {
  const figure = useRef<HTMLElement>(null)
  const [room, setRoom] = useState(window.innerWidth)
  useLayoutEffect(() => {
    const measure = () => setRoom(figure.current?.clientWidth || window.innerWidth - DIALOG_MARGINS)
    measure()
    window.addEventListener('resize', measure)
    return () => window.removeEventListener('resize', measure)
  }, [])
  const { width, heads, rows } = useMemo(() => drawingOf(sequence, room), [sequence, room])
  const band = ({ height, shapes }: Band, name: string) => (
    <svg class={name} viewBox={`0 0 ${width} ${height}`} aria-hidden="true" {...FONT}>
      {shapes.map(render)}
    </svg>
  )
  return (
    <figure class="sequence" ref={figure}>
      <figcaption>
        <bdi>{printable(sequence.title)}</bdi>
      </figcaption>
      <Scroll class="table-scroll" label="The diagram">
        <div style={{ maxWidth: `${width * 1.25}px` }}>
          {band(heads, 'sequence-heads')}
          {band(rows, 'sequence-rows')}
        </div>
      </Scroll>
      <p class="sequence-remarks">{remarksOf(sequence).join(' ')}</p>
      <details class="as-text">
        <summary>{counted(sequence.rows.length, 'step')}: as text</summary>
        <ol data-testid="steps">
          {sequence.rows.map((row, place) => (
            <li key={place}>
              <time>{timeOf(row, sequence)}</time> <bdi>{sentenceOf(row, sequence)}</bdi>
            </li>
          ))}
        </ol>
      </details>
    </figure>
  )
}

function render(node: Shape | string): VNode | string {
  return typeof node === 'string' ? node : h(node.tag, node.attributes, node.children.map(render))
}

/** Resolves with what the viewer is told. */
async function copy(sequence: Sequence): Promise<string> {
  const { text, shortened } = fitMermaid(sequence)
  const copied = shortened === null ? 'Copied.' : `Copied. ${shortened}`
  try {
    await navigator.clipboard.writeText(text)
    return copied
  } catch {
    // The page of a guest is no secure context, so it has no navigator.clipboard.
    const fill = (event: ClipboardEvent) => {
      event.clipboardData?.setData('text/plain', text)
      event.preventDefault()
    }
    document.addEventListener('copy', fill)
    const isCopied = document.execCommand('copy')
    document.removeEventListener('copy', fill)
    return isCopied ? copied : 'This browser does not let the page copy.'
  }
}

const DOWNLOAD_MS = 60_000

function save(svg: string, filename: string): void {
  const link = document.createElement('a')
  link.href = URL.createObjectURL(new Blob([svg], { type: 'image/svg+xml' }))
  link.download = filename
  link.click()
  setTimeout(() => URL.revokeObjectURL(link.href), DOWNLOAD_MS)
}

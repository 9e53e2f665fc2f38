import type { ComponentChildren } from 'preact'
import { useId, useLayoutEffect, useRef } from 'preact/hooks'
import { Button } from './parts.tsx'

interface DialogProps {
  readonly title: string
  readonly wide?: boolean
  readonly children: ComponentChildren
  /** The buttons. Without any, the dialog is closed by its cross or by Escape. */
  readonly foot?: ComponentChildren
  readonly testId?: string
  onClose(): void
}

let openedLast: HTMLDialogElement | null = null

/** A modal dialog. It is open as long as it is rendered. Afterwards the focus returns to where it was. */
export function Dialog({ title, wide, children, foot, testId, onClose }: DialogProps) {
  const dialog = useRef<HTMLDialogElement>(null)
  const id = useId()
  // It must be closed before it is removed from the page. Otherwise the focus does not return.
  useLayoutEffect(() => {
    const element = dialog.current
    element?.showModal()
    openedLast = element
    return () => element?.close()
  }, [])
  // Its removal causes a `close` event too, but later. That must not close a dialog which has replaced it.
  const closed = ({ target }: Event) => {
    const isReplaced = dialog.current === null && target !== openedLast
    if (!isReplaced) onClose()
  }
  return (
    <dialog
      ref={dialog}
      class={wide === true ? 'dialog wide' : 'dialog'}
      aria-labelledby={id}
      data-testid={testId}
      onClose={closed}
    >
      <div class="dialog-head">
        <h2 id={id}>{title}</h2>
        <Button kind="quiet" icon="cross" label="Close" onClick={onClose} />
      </div>
      <div class="dialog-body">{children}</div>
      {foot !== undefined && <div class="dialog-foot">{foot}</div>}
    </dialog>
  )
}

interface ConfirmProps {
  readonly title: string
  readonly children: ComponentChildren
  /** The text of the button that does it. */
  readonly act: string
  readonly danger?: boolean
  onConfirm(): void
  onClose(): void
}

/** Asks whether to do something that another click cannot undo. */
export function Confirm({ title, children, act, danger, onConfirm, onClose }: ConfirmProps) {
  const confirm = () => {
    onClose()
    onConfirm()
  }
  const foot = (
    <>
      <Button onClick={onClose}>Cancel</Button>
      <Button kind={danger === true ? 'danger' : 'primary'} subject={title} onClick={confirm}>
        {act}
      </Button>
    </>
  )
  return (
    <Dialog title={title} foot={foot} onClose={onClose}>
      {children}
    </Dialog>
  )
}

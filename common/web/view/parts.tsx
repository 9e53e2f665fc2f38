import type { ComponentChildren } from 'preact'
import { useId, useRef } from 'preact/hooks'
import { type Guard, useClickGuard } from './click-guard.ts'
import { Icon, type IconName } from './Icon.tsx'

/** The meaning of a colour: good, needs care, wrong, neutral, or only highlighted. */
export type Tone = 'good' | 'warn' | 'bad' | 'off' | 'accent'

interface ButtonProps extends Guard {
  readonly children?: ComponentChildren
  readonly icon?: IconName
  /** The tooltip. It is also the name for screen readers if the button has only an icon. */
  readonly label?: string
  readonly kind?: 'plain' | 'primary' | 'danger' | 'quiet'
  readonly type?: 'button' | 'submit'
  readonly disabled?: boolean
  readonly pressed?: boolean
  readonly testId?: string
  onClick?(event: MouseEvent): void
  onMouseDown?(event: MouseEvent): void
}

export function Button(props: ButtonProps) {
  const { children, icon, label, kind = 'plain', type = 'button', disabled, pressed } = props
  const classes = ['button', kind, children === undefined ? 'icon-only' : '']
  const button = useRef<HTMLButtonElement>(null)
  const onClick = useClickGuard(button, props, (event) => props.onClick?.(event))
  return (
    <button
      ref={button}
      type={type}
      class={classes.join(' ')}
      aria-label={label}
      title={label}
      aria-pressed={pressed}
      disabled={disabled}
      data-testid={props.testId}
      onClick={onClick}
      onMouseDown={props.onMouseDown}
    >
      {icon !== undefined && <Icon name={icon} />}
      {children}
    </button>
  )
}

interface BadgeProps {
  readonly tone: Tone
  readonly icon: IconName
  readonly children: ComponentChildren
  readonly title?: string
  readonly testId?: string
}

/** A state, shown by a shape, a word and a colour. */
export function Badge({ tone, icon, children, title, testId }: BadgeProps) {
  return (
    <span class={`badge ${tone}`} title={title} data-testid={testId}>
      <Icon name={icon} />
      {children}
    </span>
  )
}

interface CardProps {
  readonly title: string
  /** A less important text beside the title. */
  readonly note?: ComponentChildren
  /** Buttons at the end of the title line. */
  readonly tools?: ComponentChildren
  readonly children: ComponentChildren
  readonly testId?: string
}

/** A part of the page with a title. For screen readers it is a region. */
export function Card({ title, note, tools, children, testId }: CardProps) {
  return (
    <section class="card" aria-label={title} data-testid={testId}>
      <div class="card-head">
        <h2>{title}</h2>
        {note !== undefined && <span class="card-note">{note}</span>}
        {tools !== undefined && <div class="card-tools">{tools}</div>}
      </div>
      <div class="card-body">{children}</div>
    </section>
  )
}

interface NoticeProps {
  readonly tone: 'good' | 'warn' | 'bad' | 'off'
  readonly children: ComponentChildren
  readonly testId?: string
}

const NOTICE_ICONS = { good: 'check', warn: 'warning', bad: 'warning', off: 'info' } as const

/** Something important. */
export function Notice({ tone, children, testId }: NoticeProps) {
  return (
    <div class={`notice ${tone}`} data-testid={testId}>
      <Icon name={NOTICE_ICONS[tone]} />
      <div>{children}</div>
    </div>
  )
}

/** A name and its value, in a list of such pairs. */
export function Fact({ name, value }: { readonly name: string; readonly value: string }) {
  return (
    <div>
      <dt>{name}</dt>
      <dd>{value}</dd>
    </div>
  )
}

interface FieldProps {
  readonly label: string
  /** Returns the input. It must have this id. */
  children(id: string): ComponentChildren
}

/** An input and its label. */
export function Field({ label, children }: FieldProps) {
  const id = useId()
  return (
    <div class="field">
      <label for={id}>{label}</label>
      {children(id)}
    </div>
  )
}

/** Text that a user has entered. Right-to-left letters in it do not change the order of the text around it. */
export function UserText({ text, oneLine = false }: { text: string; oneLine?: boolean }) {
  return (
    <bdi class={oneLine ? 'user-text one-line' : 'user-text'} title={oneLine ? text : undefined}>
      {text}
    </bdi>
  )
}

/** The colour of the node with this number, from 1. Its name is always there too. */
export function nodeColour(place: number): string {
  return `var(--node-${((Math.max(1, place) - 1) % 7) + 1})`
}

export function NodeTag({ name, place }: { readonly name: string; readonly place: number }) {
  return (
    <span class="node-tag" style={{ '--node': nodeColour(place) }}>
      {name}
    </span>
  )
}

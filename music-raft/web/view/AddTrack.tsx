import { signal } from '@preact/signals'
import { createRef } from 'preact'
import { useState } from 'preact/hooks'
import { Button, Card, Field, UserText } from '../../../common/web/view/parts.tsx'
import { addTrack } from '../adder.ts'
import { type TrackForm, trackOfForm } from '../model/track-form.ts'
import { LoadProgress } from './LoadProgress.tsx'
import { ChoosePlaylist } from './playlist-file.tsx'

const EMPTY: TrackForm = { id: '', title: '', artist: '', duration: '' }

/** What was typed outlasts a change of view. */
const typed = signal(EMPTY)
const setsId = signal(false)

const element = createRef<HTMLFormElement>()

function focusForm(): void {
  element.current?.querySelector('input')?.focus()
}

/** For narrow screens, where the form stands below the whole queue. */
export function GoToForm() {
  return (
    <Button icon="plus" onClick={focusForm}>
      New track
    </Button>
  )
}

/** A form that adds one track to the queue, and the way to add a playlist. */
export function AddTrack() {
  const [form, asksForId] = [typed.value, setsId.value]
  const [problem, setProblem] = useState('')
  const input = (name: keyof TrackForm, placeholder: string) => (id: string) => (
    <input
      id={id}
      class="input"
      name={name}
      value={form[name]}
      placeholder={placeholder}
      autocomplete="off"
      onInput={({ currentTarget: { value } }) => {
        typed.value = { ...typed.peek(), [name]: value }
      }}
    />
  )
  const submit = async (event: Event) => {
    event.preventDefault()
    const id = asksForId ? form.id.trim() : ''
    const track = trackOfForm({ ...form, id })
    setProblem(typeof track === 'string' ? track : '')
    if (typeof track === 'string') return
    typed.value = { ...EMPTY, artist: form.artist }
    focusForm()
    const remark = await addTrack(track, id !== '')
    if (remark !== '') setProblem(remark)
  }
  return (
    <Card title="Add a track" tools={<ChoosePlaylist />} testId="add">
      <form ref={element} class="add-form" onSubmit={submit} noValidate data-testid="add-form">
        <Field label="Title">{input('title', 'Retry')}</Field>
        <Field label="Artist">{input('artist', 'The Followers')}</Field>
        <div class="add-rest">
          <Field label="Length">{input('duration', '3:05')}</Field>
          <Button
            kind="quiet"
            pressed={asksForId}
            onClick={() => {
              setsId.value = !asksForId
            }}
          >
            Set an id
          </Button>
          {asksForId && <Field label="Id">{input('id', 'optional')}</Field>}
          <Button kind="primary" type="submit" icon="plus">
            Add
          </Button>
        </div>
        <p class="form-problem" role="alert">
          <UserText text={problem} />
        </p>
      </form>
      <LoadProgress />
    </Card>
  )
}

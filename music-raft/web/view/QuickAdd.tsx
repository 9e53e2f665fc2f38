import { signal } from '@preact/signals'
import { useState } from 'preact/hooks'
import { Button, UserText } from '../../../common/web/view/parts.tsx'
import { addTrack } from '../adder.ts'
import { isOpen } from '../model/outbox.ts'
import { trackOfForm } from '../model/track-form.ts'
import { writes } from '../writer.ts'

const TROUBLES = ['retrying', 'unknown', 'refused', 'abandoned']

/** What was typed outlasts a change of view. */
const typed = signal('')

/** Adds a song by its title alone, so that a write and its effects are on one screen. */
export function QuickAdd() {
  const title = typed.value
  const [problem, setProblem] = useState('')
  const submit = async (event: Event) => {
    event.preventDefault()
    const track = await trackOfForm({ id: '', title, artist: '', duration: '3:00' })
    setProblem(typeof track === 'string' ? track : '')
    if (typeof track === 'string') return
    typed.value = ''
    setProblem(await addTrack(track, false))
  }
  // The list of changes is on the other tab.
  const troubled = writes.value.slice(-1).find(({ state }) => TROUBLES.includes(state))
  const waiting = writes.value.findLast((write) => write.rpc === 'AddTrack' && isOpen(write))
  return (
    <form class="quick-add" onSubmit={submit} noValidate>
      <input
        class="input"
        aria-label="Title of a new song"
        placeholder={waiting ? `Adding “${waiting.subject}”…` : 'Title of a new song'}
        autocomplete="off"
        value={title}
        onInput={({ currentTarget }) => {
          typed.value = currentTarget.value
        }}
      />
      <Button type="submit" icon="plus">
        Add a song
      </Button>
      <p class="form-problem" role="alert">
        <UserText text={problem || (troubled?.message ?? '')} />
      </p>
    </form>
  )
}

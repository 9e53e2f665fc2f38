import { Field } from '../../../common/web/view/parts.tsx'
import { type ListOptions, ORDERS, short, UNITS } from '../../lists/decision.ts'
import { ENCODINGS } from '../../lists/encodings.ts'
import type { Playlist } from '../model/playlist.ts'
import { FIELD_WORDS, ORDER_WORDS } from '../model/playlist-words.ts'

interface PlaylistOptionsProps {
  readonly playlist: Playlist
  readonly options: ListOptions
  correct(fix: ListOptions): void
}

/** The options of `load` as fields. Each shows what the viewer has said, or else what the reader has decided. */
export function PlaylistOptions({ playlist, options, correct }: PlaylistOptionsProps) {
  const decision = playlist.kind === 'understood' ? playlist.decision : null
  const { headings } = playlist.kind === 'understood' ? playlist.decision : playlist
  if (decision === null && headings.length === 0) return null
  const columnOf = (field: keyof typeof FIELD_WORDS) => {
    const said = options[field]
    if (typeof said === 'number') return said
    if (decision !== null) return decision.columns[field] ?? 0
    return said === undefined ? undefined : headings.indexOf(said) + 1
  }
  const encoding = decision?.encoding ?? options.encoding
  const order = options.order ?? decision?.order ?? undefined
  return (
    <div class="playlist-options">
      {headings.length > 0 &&
        (['title', 'artist', 'duration', 'id'] as const).map((field) => (
          <Choice
            key={field}
            label={`${FIELD_WORDS[field]} column`}
            value={columnOf(field)}
            values={[0, ...headings.map((_, at) => at + 1)]}
            words={(at) => (at === 0 ? 'None' : short(headings[at - 1] || `Column ${at}`))}
            choose={(column) => correct({ [field]: column })}
          />
        ))}
      {order !== undefined && (
        <Choice
          label="Order"
          value={order}
          values={ORDERS}
          words={(each) => ORDER_WORDS[each]}
          choose={(each) => correct({ order: each })}
        />
      )}
      <Choice
        label="Lengths in"
        value={options.durations ?? decision?.durations}
        values={UNITS}
        choose={(durations) => correct({ durations })}
      />
      <Choice
        label="Encoding"
        value={encoding}
        values={[...new Set([...ENCODINGS, encoding ?? 'utf-8'])]}
        choose={(each) => correct({ encoding: each })}
      />
      {headings.length > 0 && (
        <label class="choice">
          <input
            type="checkbox"
            checked={options.heading === false}
            onChange={({ currentTarget }) =>
              correct({ heading: currentTarget.checked ? false : undefined })
            }
          />
          The first line is a song
        </label>
      )}
    </div>
  )
}

interface ChoiceProps<T> {
  readonly label: string
  /** undefined: nothing is decided. */
  readonly value: T | undefined
  readonly values: readonly T[]
  words?(value: T): string
  choose(value: T): void
}

function Choice<T extends string | number>(props: ChoiceProps<T>) {
  const { label, value, values, words = String, choose } = props
  const chosen = (text: string) => {
    const found = values.find((each) => String(each) === text)
    if (found !== undefined) choose(found)
  }
  return (
    <Field label={label}>
      {(id) => (
        <select
          id={id}
          class="input"
          value={value ?? ''}
          onChange={({ currentTarget }) => chosen(currentTarget.value)}
        >
          {value === undefined && <option value="">Automatic</option>}
          {values.map((each) => (
            <option key={each} value={each}>
              {words(each)}
            </option>
          ))}
        </select>
      )}
    </Field>
  )
}

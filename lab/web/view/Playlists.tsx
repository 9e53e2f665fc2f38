import { NOOP } from '../../../music-raft/raft/messages.ts'
import type { Cell, RaftTypes } from '../../raft/raft-process.ts'
import { kindWord } from '../../raft/songs.ts'
import type { Recording } from '../../world/recording.ts'
import { isLecture } from '../lecture.ts'
import { termColour } from './Ring.tsx'

/** How many songs of each playlist are shown. They are the last ones. */
const SHOWN = 8
/** The lecture view gives the room to the nodes. */
const SHOWN_IN_LECTURE = 4

interface PlaylistsProps {
  readonly recording: Recording<RaftTypes>
  readonly at: number
}

/** Shows the log on every disk, one below the other, so that the viewer sees where they differ. */
export function Playlists({ recording, at }: PlaylistsProps) {
  const rows = [...recording.moments.keys()].map((name) => ({
    name,
    moment: recording.moment(name, at),
  }))
  const longest = Math.max(...rows.map(({ moment }) => moment?.view.log.at(-1)?.index ?? 0))
  const [count, spare] = isLecture.value ? [SHOWN_IN_LECTURE, 0] : [SHOWN, 1]
  const first = Math.max(1, longest - count + spare + 1)
  const places = Array.from({ length: count }, (_, place) => first + place)
  // In a real log, the queue may have refused a committed request.
  const safe = recording.real === null ? 'safe' : 'committed'
  return (
    <table class="playlists" data-testid="playlists">
      <caption>
        The playlist on each disk
        <span class="legend">
          <span>
            <i class="cell safe" /> {safe}
          </span>
          <span>
            <i class="cell" /> not {safe} yet
          </span>
          <span>★ a new term</span>
        </span>
      </caption>
      <thead>
        <tr>
          <th scope="col">
            <span class="visually-hidden">Node</span>
          </th>
          {places.map((place) => (
            <th key={place} scope="col">
              {place}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {rows.map(({ name, moment }) => (
          <tr key={name} class={moment?.health === 'up' ? '' : 'away'}>
            <th scope="row">{name.slice(1)}</th>
            {moment?.health === 'unknown' && (
              <td class="no-part" colSpan={count}>
                not recorded
              </td>
            )}
            {(moment?.health === 'unknown' ? [] : places).map((place) => {
              const cell = moment?.view.log.findLast(({ index }) => index === place)
              if (cell === undefined) {
                return (
                  <td key={place}>
                    <i class="slot" />
                  </td>
                )
              }
              const isSafe = place <= (moment?.view.committed ?? 0)
              const [sign, what] = cellWords(cell)
              return (
                <td key={place}>
                  <span
                    class={isSafe ? 'cell safe' : 'cell'}
                    style={{ '--term': termColour(cell.term) }}
                    title={`${what}, term ${cell.term}, ${isSafe ? safe : `not ${safe} yet`}`}
                  >
                    <span class={sign.length > 2 ? 'song long' : 'song'}>{sign}</span>
                    <sub>{cell.term}</sub>
                  </span>
                </td>
              )
            })}
          </tr>
        ))}
      </tbody>
    </table>
  )
}

/** What stands in the box of an entry, and what it means. Real logs also hold votes, plays and membership changes. */
function cellWords({ command, song }: Cell): readonly [string, string] {
  if (song !== null) return [song, `song ${song}`]
  return command === NOOP ? ['★', 'start of the term'] : [kindWord(command), kindWord(command)]
}

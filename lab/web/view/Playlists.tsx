import { UserText } from '../../../common/web/view/parts.tsx'
import { NOOP } from '../../../music-raft/raft/messages.ts'
import { leaders } from '../../raft/queries.ts'
import type { RaftTypes, RaftView } from '../../raft/raft-process.ts'
import { type Cell, entryWords, kindWord } from '../../raft/songs.ts'
import type { Name } from '../../world/process.ts'
import type { Moment, Recording } from '../../world/recording.ts'
import { isLecture } from '../lecture.ts'
import { DiskButton } from './picked.tsx'
import { termColour } from './Ring.tsx'

/** How many indexes are shown: the last ones, and the next free one. */
const SHOWN = 8
/** The lecture view gives the room to the nodes. */
const SHOWN_IN_LECTURE = 5
/** A box has room for so many characters. */
const MAX_SIGN_LENGTH = 2

interface PlaylistsProps {
  readonly recording: Recording<RaftTypes>
  readonly at: number
}

type Peer = RaftView['peers'][number]

/** Shows the log on every disk, one below the other, and what the leader knows of each. */
export function Playlists({ recording, at }: PlaylistsProps) {
  const rows = [...recording.moments.keys()].map((name) => ({
    name,
    moment: recording.moment(name, at),
  }))
  const cells = rows.flatMap(({ moment }) => moment?.view.log ?? [])
  const longest = Math.max(0, ...cells.map(({ index }) => index))
  const count = isLecture.value ? SHOWN_IN_LECTURE : SHOWN
  const first = Math.max(1, longest - count + 2)
  const indexes = Array.from({ length: count }, (_, column) => first + column)
  const [leader = ''] = leaders(recording, at)
  const peers = recording.moment(leader, at)?.view.peers ?? []
  // In a real log, the queue may have refused a committed request.
  const safe = recording.real === null ? 'safe (committed)' : 'committed'
  return (
    <div class="logs">
      <table class="playlists" data-testid="playlists">
        <caption>The playlist (log) on each disk</caption>
        <thead>
          <tr>
            <th scope="col">index</th>
            {indexes.map((index) => (
              <th key={index} scope="col">
                {index}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map(({ name, moment }) => (
            <Log
              key={name}
              name={name}
              moment={moment}
              indexes={indexes}
              peer={peers.find(({ id }) => `n${id}` === name)}
              safe={safe}
            />
          ))}
        </tbody>
      </table>
      <p class="legend">
        <span>
          <i class="cell safe" /> {safe}
        </span>
        <span>
          <i class="cell" /> not yet
        </span>
        <span>★ new term (no-op)</span>
        <span>small number: term</span>
        <span class={peers.length === 0 ? 'unused' : ''}>
          Node {leader.slice(1)}’s{' '}
          <span>
            <i class="match-index" /> matchIndex
          </span>{' '}
          <span>
            <i class="next-index" /> nextIndex
          </span>
        </span>
      </p>
      <Titles cells={cells.filter(({ index }) => index >= first)} />
    </div>
  )
}

interface LogProps {
  readonly name: Name
  readonly moment: Moment<RaftView> | undefined
  readonly indexes: readonly number[]
  /** What the leader knows of this log. */
  readonly peer: Peer | undefined
  readonly safe: string
}

function Log({ name, moment, indexes, peer, safe }: LogProps) {
  const [first = 1] = indexes
  const last = first + indexes.length - 1
  return (
    <tr class={moment?.health === 'up' ? '' : 'away'}>
      <th scope="row">
        <DiskButton node={name} />
        <Pointers peer={peer} isHere={(index) => index < first} />
      </th>
      {moment?.health === 'unknown' && (
        <td class="no-part" colSpan={indexes.length}>
          not recorded
        </td>
      )}
      {(moment?.health === 'unknown' ? [] : indexes).map((index) => {
        const cell = moment?.view.log.findLast((each) => each.index === index)
        const isSafe = index <= (moment?.view.committed ?? 0)
        return (
          <td key={index}>
            {cell === undefined ? (
              <i class="slot" />
            ) : (
              <span
                class={isSafe ? 'cell safe' : 'cell'}
                style={{ '--term': termColour(cell.term) }}
                title={`${entryWords(cell)}, term ${cell.term}, ${isSafe ? safe : `not ${safe} yet`}`}
              >
                {signOf(cell)}
                <sub>{cell.term}</sub>
              </span>
            )}
            <Pointers peer={peer} isHere={(each) => Math.min(each, last) === index} />
          </td>
        )
      })}
    </tr>
  )
}

interface PointersProps {
  readonly peer: Peer | undefined
  isHere(index: number): boolean
}

/** The leader's matchIndex and nextIndex for a follower. One that is left of the first column is drawn at the edge. */
function Pointers({ peer, isHere }: PointersProps) {
  if (peer === undefined) return null
  const pointer = (kind: string, name: string, index: number) =>
    isHere(index) && (
      <i class={kind} role="img" aria-label={`${name} ${index}`} title={`${name} ${index}`} />
    )
  return (
    <span class="pointers">
      {pointer('match-index', 'matchIndex', peer.matchIndex)}
      {pointer('next-index', 'nextIndex', peer.nextIndex)}
    </span>
  )
}

/** Real logs also hold votes, plays and membership changes. */
function nameOf({ command, song }: Cell): string {
  return song ?? (command === NOOP ? '★' : kindWord(command))
}

/** What stands in the box of an entry. A longer name is written out below the table. */
function signOf(cell: Cell): string {
  const name = nameOf(cell)
  if (name.length <= MAX_SIGN_LENGTH) return name
  return cell.command.startsWith('ADD') ? '♪' : '•'
}

/** The names that do not fit into their boxes. Logs can differ at an index, and then the term tells them apart. */
function Titles({ cells }: { readonly cells: readonly Cell[] }) {
  const distinct = [...new Map(cells.map((cell) => [`${cell.index} ${cell.term}`, cell])).values()]
  const long = distinct.filter((cell) => signOf(cell) !== nameOf(cell))
  if (long.length === 0) return null
  const isShared = (cell: Cell) =>
    distinct.some((each) => each !== cell && each.index === cell.index)
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: what scrolls must be reached by keyboard.
    <ul class="titles" tabIndex={0} data-testid="titles">
      {long
        .toSorted((a, b) => a.index - b.index)
        .map((cell) => (
          <li key={`${cell.index} ${cell.term}`}>
            <b>{cell.index}</b>
            {isShared(cell) && ` (term ${cell.term})`} <UserText text={nameOf(cell)} />
          </li>
        ))}
    </ul>
  )
}

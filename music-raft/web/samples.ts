import { loadTracks } from './loader.ts'
import { trackOfForm } from './model/track-form.ts'

const SAMPLES = [
  { title: 'Heartbeat', artist: 'The Leaders', duration: '3:12' },
  { title: 'Split Vote', artist: 'The Candidates', duration: '2:48' },
  { title: 'Three of Five', artist: 'Quorum', duration: '4:05' },
  { title: 'Catching Up', artist: 'The Followers', duration: '3:37' },
  { title: 'One More Term', artist: 'The Leaders', duration: '2:59' },
]

/** Adds some songs, for a viewer who has none at hand. They have the same ids on every page, so each is queued once. */
export async function addSamples(): Promise<void> {
  const read = SAMPLES.map((song) => trackOfForm({ ...song, id: '' }))
  const tracks = read.filter((track) => typeof track !== 'string')
  await loadTracks({ name: 'Sample songs', tracks, decision: { countsRows: false, columns: {} } })
}

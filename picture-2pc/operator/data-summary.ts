// What the guard (common/operator/guard.ts) compares, for the pictures.
import type { DataSummary } from '../../common/operator/guard.ts'
import type { Content, DecisionLogDescription } from './description.ts'
import { count } from './words.ts'

/**
 * With `inDoubt`, the transactions in doubt count as commits: a copy learns their decisions when it runs. `withoutFile`
 * is the number of pictures that are only listed.
 */
export function summarizeContent(
  content: Content,
  { inDoubt = false, withoutFile = 0 } = {},
): DataSummary {
  const { history, lacksPictures, pictures, state } = content
  const commits = history?.commits ?? 0
  const cluster = history === null ? 'a cluster without an id' : `cluster ${history.id}`
  // Without a commit, only its log tells it from another disk. One that began empty counts its commits from there.
  const own = history?.id === '' ? `log ${state.lineage.log}` : cluster
  const name = lacksPictures ? `${own}, begun empty` : own
  const lost = withoutFile === 0 ? '' : `, and the names of ${withoutFile} whose files are lost`
  return {
    history: name,
    position: [commits + (inDoubt ? content.inDoubt : 0)],
    hasWrites: pictures + commits + content.inDoubt > 0,
    text: `${name}, ${count(commits, 'commit')}, ${count(pictures - withoutFile, 'picture')}${lost}`,
  }
}

export function summarizeLog({
  id,
  state,
  lastCommits,
  hasRequests,
}: DecisionLogDescription): DataSummary {
  const position = state?.lineage.position ?? 0
  const commits = lastCommits.size > 0 ? 'with commits' : 'without a commit'
  return {
    history: id,
    position: [position],
    hasWrites: lastCommits.size > 0 || hasRequests,
    text: `log ${id}, ${count(position, 'record')}, ${commits}`,
  }
}

export const MUSIC_DISK: DataSummary = {
  history: 'music',
  position: [],
  hasWrites: true,
  text: 'a disk of the music',
}

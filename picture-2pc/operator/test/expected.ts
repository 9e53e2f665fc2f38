import assert from 'node:assert/strict'
import { describeSituation, type Situation } from '../../../test/support/situations.ts'
import { assess } from '../assessment.ts'
import type { ClusterDescription } from '../description.ts'
import { worldOf } from './model.ts'
import { surveyOf } from './model-survey.ts'

/** Asserts that a real survey with `verify` has seen what the model expects. model.ts says how a situation comes about. */
export function assertSurveyMatches(situation: Situation, description: ClusterDescription): void {
  const local = [description.coordinator, ...description.participants].filter(
    ({ directory }) => directory !== null,
  )
  const place = local.length === 1 ? (local[0]?.name ?? null) : null
  const expected = surveyOf(worldOf(situation), place, true)
  assert.deepEqual(essenceOf(description), essenceOf(expected), describeSituation(situation))
}

/** Ids, sizes and words differ from those of the model. What follows from them must not. */
function essenceOf(description: ClusterDescription) {
  const { coordinator, participants } = assess(description)
  const nodes = [coordinator, ...participants].map(
    ({ name, process, directory, disk, isFull, defect, replacedBy }) => ({
      name,
      // From another container, a node that is cut off may turn the call away, or not be found at all.
      process: directory === null && process === 'unreachable' ? 'unknown' : process,
      disk: disk?.condition,
      isWritable: disk?.isWritable,
      isFull,
      isReplaced: replacedBy !== undefined,
      defect: defect?.code,
    }),
  )
  const contents = participants.map(({ name, content, incomplete, refused, isVouchedFor }) => ({
    name,
    isKnown: content !== null,
    hasDamagedPicture: (content?.damaged.length ?? 0) > 0,
    incomplete,
    refused,
    isVouchedFor,
  }))
  return { nodes, contents, isLogRight: coordinator.isLogRight }
}

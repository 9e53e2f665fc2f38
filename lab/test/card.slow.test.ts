import { isThorough } from '../../test/support/thorough.ts'
import { testCards } from './card.ts'
import { straysOf } from './strays.ts'

testCards(
  isThorough
    ? { plays: 100, backs: 40, strays: straysOf, strayAfterMs: [0, 60, 250, 1_000] }
    : { plays: 20, backs: 8, strays: straysOf, strayAfterMs: [0, 60] },
)

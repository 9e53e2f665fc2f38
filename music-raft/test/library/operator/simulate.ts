import assert from 'node:assert/strict'
import { setImmediate as turn } from 'node:timers/promises'
import { messageOf } from '../../../../common/errors.ts'
import type { LongRun } from '../../../../test/proof/long-run.ts'
import { PROCEDURES } from './procedures.ts'
import { Site } from './site.ts'

const STEPS = 10
const TRACE_LINES = 60
/** After these, the cluster has a snapshot. */
const COMPACTING = ['snapshot', 'closeWithSnapshot', 'restore', 'loseMajority', 'recover']

/** One cluster of the library, whose operator follows the manual in an order that the seed chooses. Resolves with counts. */
export async function operate(seed: number, tracing = false): Promise<ReadonlyMap<string, number>> {
  const site = new Site(seed, tracing)
  const { random } = site
  const done: string[] = []
  const firstSnapshotAt = random.below(STEPS)
  try {
    await site.found(random.pick([1, 2, 3, 3, 3, 5]))
    const version = random.pick([1, 2, 3] as const)
    for (let next = 2; next <= version; next += 1) await PROCEDURES['deploy']?.(site)
    while (done.length < STEPS) {
      const [name, procedure] = random.any(Object.entries(PROCEDURES)) ?? assert.fail()
      if (done.length < firstSnapshotAt && COMPACTING.includes(name)) continue
      for (const member of site.members)
        assert.ifError(await site.call(site.write(member, 'transfer')))
      const when = site.members.some(({ server }) => server?.raft.snapshot) ? 'after' : 'before'
      done.push(name)
      site.isBusy = random.chance(0.7)
      if (await procedure(site)) site.world.count(`${name} ${when} a snapshot`)
      else done.pop()
      await site.settle()
    }
  } catch (cause) {
    const trace = (site.world.lines ?? [])
      .filter((line) => !/ > n\d/.test(line))
      .slice(-TRACE_LINES)
    const again = `SEED=${seed} SEEDS=1 npm test -- library/operator/simulation`
    throw new Error([again, ...trace, done.join(', '), messageOf(cause)].join('\n'), { cause })
  }
  return site.world.counts
}

/** One seed after the other, until the command is over. */
export async function simulateOperator(command: LongRun): Promise<void> {
  for (let { seed } = command; !command.over(); seed += 1) {
    const counts = [...(await operate(seed))].filter(([what]) =>
      /a snapshot$|^old version|backup|^recovery/.test(what),
    )
    const figures = counts.map(([what, times]) => [`operator.${what}`, times])
    command.count({ 'operator.clusters': 1, ...Object.fromEntries(figures) })
    await turn() // lets Ctrl-C through
  }
}

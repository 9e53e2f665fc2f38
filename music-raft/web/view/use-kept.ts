// What the nodes keep apart from their streams of events. It is read again when the events show that there may be more.
import { useMemo } from 'preact/hooks'
import { fieldsOf } from '../../../common/web/model/json.ts'
import { processes } from '../../../common/web/server.ts'
import { useFetched } from '../../../common/web/view/use-fetched.ts'
import type { AppliedWrite } from '../../diagram/events.ts'
import { base } from '../failover.ts'
import { type Fault, withNewFaults } from '../model/faults.ts'
import { view } from '../store.ts'

let faults: readonly Fault[] = []
let writes: readonly AppliedWrite[] = []

/** The faults that were injected, the oldest first. */
export function useFaults(): readonly Fault[] {
  const signs = view.value.nodes.map(({ name, freshness, restarts, state }) =>
    [freshness, restarts, state?.term, state?.cutOff, processes.value?.get(name)].join(),
  )
  const body = useFetched(urlOf('faults'), signs.join(' '))
  return useMemo(() => {
    faults = withNewFaults(faults, listIn<Fault>(body, 'faults'))
    return faults
  }, [body])
}

/** The latest writes, the newest first. */
export function useWrites(): readonly AppliedWrite[] {
  const body = useFetched(
    urlOf('writes'),
    view.value.nodes.map(({ state }) => state?.lastApplied).join(),
  )
  return useMemo(() => {
    const told = listIn<AppliedWrite>(body, 'writes')
    // A node that has just started knows none, but the others do.
    if (told.length > 0) writes = told
    return writes
  }, [body])
}

function urlOf(path: string): string | null {
  return view.value.live ? base.value + path : null
}

function listIn<Item>(body: unknown, name: string): readonly Item[] {
  const list = fieldsOf(body)[name]
  return Array.isArray(list) ? list : []
}

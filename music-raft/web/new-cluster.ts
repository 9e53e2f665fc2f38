import { effect } from '@preact/signals'
import { load } from './loader.ts'
import { view } from './store.ts'
import { doubtDone } from './writer.ts'

/** A restore or a reset makes a new cluster, which may lack what the old one has confirmed. Call this once. */
export function watchClusterId(): void {
  let known = ''
  effect(() => {
    const { clusterId } = view.value
    if (clusterId === '' || clusterId === known) return
    if (known !== '') {
      doubtDone()
      if (load.peek()?.running === false) load.value = null
    }
    known = clusterId
  })
}

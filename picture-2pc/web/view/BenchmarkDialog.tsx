import { useEffect } from 'preact/hooks'
import { countText, durationText } from '../../../common/web/model/time-format.ts'
import { counted } from '../../../common/web/model/wording.ts'
import { Dialog } from '../../../common/web/view/Dialog.tsx'
import { Button } from '../../../common/web/view/parts.tsx'
import { Scroll } from '../../../common/web/view/Scroll.tsx'
import {
  AT_A_TIME,
  isCleaning,
  KINDS,
  type Kind,
  PICTURE_BYTES,
  REQUESTS,
  run,
  start,
  stop,
} from '../benchmark.ts'
import { facts } from '../cluster.ts'
import type { Measured } from '../model/benchmark.ts'
import { bytesText } from '../model/words.ts'
import { Leftovers, waitingText } from './Leftovers.tsx'

/** Measures how fast the cluster answers this browser, and explains the result. */
export function BenchmarkDialog({ onClose }: { onClose(): void }) {
  useEffect(() => stop, [])
  const current = run.value
  const running = current !== null && current.now !== null
  const words = running
    ? 'Stop'
    : isCleaning.value
      ? 'Close'
      : current === null
        ? 'Start'
        : 'Measure again'
  const foot = (
    <Button
      kind={running || isCleaning.value ? 'plain' : 'primary'}
      subject={words}
      onClick={running ? stop : isCleaning.value ? onClose : () => void start()}
    >
      {words}
    </Button>
  )
  return (
    <Dialog title="Benchmark" testId="benchmark" foot={foot} onClose={onClose}>
      <p>
        This page sends {REQUESTS} requests of each kind, {AT_A_TIME} at a time, with pictures of{' '}
        {bytesText(PICTURE_BYTES)}. It deletes these pictures at the end.
      </p>
      <Scroll class="table-scroll" label="Results">
        <table class="table benchmark">
          <thead>
            <tr>
              <th scope="col">Requests</th>
              <th scope="col" class="number">
                Per second
              </th>
              <th scope="col" class="number">
                Half within
              </th>
              <th scope="col" class="number">
                95 % within
              </th>
            </tr>
          </thead>
          <tbody>
            {KINDS.map((kind) => (
              <Row key={kind} kind={kind} result={current?.results[kind]} />
            ))}
          </tbody>
        </table>
      </Scroll>
      <p class="hint" role="status" data-testid="benchmark-state">
        {stateText()}
      </p>
      <Leftovers />
      <p class="hint">
        Uploads, likes and deletes are transactions: each node votes, and writes the vote and the
        decision to its disk. A search asks each node. A download asks one node. The times are
        measured in this browser. The list of pictures does not change meanwhile.
      </p>
      <p class="hint" data-testid="benchmark-machine">
        {machineText()}
      </p>
    </Dialog>
  )
}

function Row({ kind, result }: { readonly kind: Kind; readonly result: Measured | undefined }) {
  const none = result === undefined || result.answered === 0
  return (
    <tr data-testid="benchmark-row" data-kind={kind}>
      <th scope="row">
        {kind}
        {result !== undefined && result.failed > 0 && `, ${countText(result.failed)} failed`}
      </th>
      <td class="number">{none ? '–' : rateText(result.perSecond)}</td>
      <td class="number">{none ? '–' : durationText(result.medianMs)}</td>
      <td class="number">{none ? '–' : durationText(result.slowMs)}</td>
    </tr>
  )
}

function rateText(perSecond: number): string {
  return perSecond < 10 ? perSecond.toFixed(1) : countText(perSecond)
}

function stateText(): string {
  const current = run.value
  if (current === null) return 'Nothing is measured yet.'
  const { now, done, failed, cutShort, results } = current
  if (now !== null) {
    return `${now}: ${done} of ${REQUESTS}${failed === 0 ? '' : `, ${failed} failed`}. ${waitingText()}`.trim()
  }
  if (cutShort !== null)
    return cutShort === 'stopped' ? 'Stopped.' : 'Stopped, because a node did not answer.'
  return Object.values(results).some((each) => each.failed > 0) ? 'Done, with failures.' : 'Done.'
}

function machineText(): string {
  const { node, machine } = facts.value
  if (machine === null) return ''
  const { processors, processor, nodeJs } = machine
  const model = processor === '' ? '' : ` (${processor})`
  const count = counted(processors, 'processor')
  return `${node} runs on a machine with ${count}${model} and Node.js ${nodeJs}. Other programs on that machine slow the cluster down. This browser may be one of them.`
}

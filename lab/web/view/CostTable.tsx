import { costOf, SINGLE_COST } from '../../replicated/cost.ts'
import type { ReplicatedTypes } from '../../replicated/types.ts'
import type { Recording } from '../../world/recording.ts'
import { Shelves } from './Shelves.tsx'

const ROWS = [
  ['Messages', 'messages'],
  ['Messages in a row', 'messageDelays'],
  ['Forced writes', 'forcedWrites'],
] as const

interface CostProps {
  readonly recording: Recording<ReplicatedTypes>
  readonly at: number
}

/** Shows what is on the disks, and compares the cost of a delete with three coordinators and with one. */
export function ShelvesAndCost({ recording, at }: CostProps) {
  const cost = costOf(recording, at)
  return (
    <>
      <Shelves recording={recording} at={at} isBrief />
      <table class="bill" data-testid="bill">
        <caption>The bill for one delete</caption>
        <thead>
          <tr>
            <th class="bill-cell" scope="col">
              Coordinators
            </th>
            <th class="bill-cell" scope="col">
              three
            </th>
            <th class="bill-cell" scope="col">
              one
            </th>
          </tr>
        </thead>
        <tbody>
          {ROWS.map(([title, key]) => (
            <tr key={key}>
              <th class="bill-cell" scope="row">
                {title}
              </th>
              <td class="bill-cell sum">{cost === null ? '…' : cost[key]}</td>
              <td class="bill-cell sum">{cost === null ? '…' : SINGLE_COST[key]}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </>
  )
}

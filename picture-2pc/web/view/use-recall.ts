import { useEffect, useRef } from 'preact/hooks'
import { rested } from '../../../common/web/view/use-fetched.ts'
import { recallTrace } from '../cluster.ts'
import { type Transaction, wasHeardBeginning } from '../model/transaction.ts'

/** A card that only passes by is not worth the questions to the nodes. */
const IN_SIGHT_MS = 150

const asked = new WeakSet<Transaction>()
const inSight = new Set<Transaction>()
let isAsking = false

/**
 * A transaction that began before the page listened has no arrows. While the element with this ref is in sight, the page
 * asks once for what the nodes have kept of it.
 */
export function useRecall(transaction: Transaction, isConnected: boolean) {
  const element = useRef<HTMLElement>(null)
  const isWanted = isConnected && !wasHeardBeginning(transaction)
  useEffect(() => {
    if (!isWanted || element.current === null) return undefined
    const observer = new IntersectionObserver((changes) => {
      if (changes.at(-1)?.isIntersecting && !asked.has(transaction)) inSight.add(transaction)
      else inSight.delete(transaction)
      void askInTurn()
    })
    observer.observe(element.current)
    return () => {
      observer.disconnect()
      inSight.delete(transaction)
    }
  }, [transaction, isWanted])
  return element
}

async function askInTurn(): Promise<void> {
  if (isAsking) return
  isAsking = true
  await rested(IN_SIGHT_MS)
  for (const transaction of inSight) {
    inSight.delete(transaction)
    if (await recallTrace(transaction)) asked.add(transaction)
    await rested()
  }
  isAsking = false
}

import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Logger } from '../../common/process/logger.ts'
import { EventLogger } from './event-logger.ts'

function lines(): { log: Logger; printed: string[] } {
  const printed: string[] = []
  const log = { warn: (line: string) => printed.push(line), info: (line: unknown) => line }
  return { log: log as unknown as Logger, printed }
}

const ignored = (from: number) =>
  ({ kind: 'messageIgnored', from, type: 'RequestVote', reason: 'absurd term' }) as const

test('log lines about ignored Raft messages are rate-limited', () => {
  const { log, printed } = lines()
  let now = 0
  const logger = new EventLogger(log, 1, { now: () => now })
  logger.event(ignored(9))
  assert.deepEqual(printed, ['Node 1 ignores RequestVote from Node 9 · absurd term'])
  // For more than a minute there is a message every millisecond, with many names. That gives one line a second.
  for (let i = 0; i < 65_000; i += 1) {
    now += 1
    logger.event(ignored(i))
  }
  assert(printed.length > 10 && printed.length <= 70, `${printed.length} lines`)
  const counted = printed.map((line) => Number(/ignored (\d+) others/.exec(line)?.[1] ?? 0))
  const untold = 65_001 - printed.length - counted.reduce((sum, each) => sum + each, 0)
  assert(untold < 10_000, `${untold} neither told nor counted yet`)
  now += 10_000
  logger.event(ignored(9))
  assert.match(printed.at(-1) ?? '', /, and ignored \d+ others since it last said so$/)
})

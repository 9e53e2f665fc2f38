// For tests that cause a fault, and follow what is printed about it.
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { ACCIDENTS } from '../support/accidents.ts'
import { eventually } from '../support/child.ts'
import type { Installation } from './installation.ts'

export async function displace(
  at: Installation,
  nodes: readonly string[],
  accident: keyof typeof ACCIDENTS,
): Promise<void> {
  const from = at.transcript.length
  for (const node of nodes) ACCIDENTS[accident](join(at.data, node))
  await eventually('the nodes have noticed', (see) =>
    nodes.every((node) => see(at.transcript.slice(from).join('')).includes(`${node} is lost`)),
  )
}

export async function faults(at: Installation) {
  return (await at.doctor()).clusters
    .flatMap(({ findings }) => findings)
    .filter(({ severity }) => severity === 'fault')
}

export async function blamesOnlyDisksOf(
  at: Installation,
  expected: readonly string[],
): Promise<void> {
  const found = await faults(at)
  for (const { text } of found) assert.match(text, /deleted/)
  assert.deepEqual(found.map(({ nodes }) => nodes.join()).sort(), [...expected].sort())
}

/** Runs the first line of commands after these words. */
export async function follow(at: Installation, text: string, after: string): Promise<void> {
  const [line] = /npm run .*/.exec(text.split(after)[1] ?? '') ?? assert.fail(text)
  for (const command of line.split(' && ')) {
    await at.succeed(...command.replace(/^npm run (?:--silent )?(\S+) --/, '$1').split(' '))
  }
}

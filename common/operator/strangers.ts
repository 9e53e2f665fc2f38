import { isLockHeld } from '../disk/in-use.ts'
import { type Inventory, isLocal, type LocalNode, Refusal } from './maintenance.ts'

/** At the address of a local node answers one that runs on another directory. */
export class StrangerAnswers extends Refusal {}

/**
 * Runs a survey, and rejects with `StrangerAnswers` if it has heard from a node with other data. A node that says that
 * its files are in place holds their lock. So if nobody holds the lock here, these are not its files. The locks are
 * tested before and after the survey, because a node may start or stop meanwhile.
 */
export async function withoutStrangers<Found>(
  { nodes }: Inventory,
  survey: () => Promise<Found>,
  nodesOnTheirFiles: (found: Found) => readonly { readonly name: string }[],
): Promise<Found> {
  const suspects = await unlocked(nodes.filter(isLocal))
  const found = await survey()
  const names = nodesOnTheirFiles(found).map(({ name }) => name)
  const [stranger] = await unlocked(suspects.filter(({ name }) => names.includes(name)))
  if (stranger === undefined) return found
  const { name, grpc, env } = stranger
  throw new StrangerAnswers(
    `The ${name} that runs at ${grpc} has other data than ${env['DATA_DIR']}.`,
    [
      {
        do: 'manual',
        text: 'Run this command with the data directory of that node, or stop that node first.',
      },
    ],
  )
}

async function unlocked(nodes: readonly LocalNode[]): Promise<readonly LocalNode[]> {
  const held = await Promise.all(nodes.map(({ env }) => isLockHeld(env['DATA_DIR'] ?? '')))
  return nodes.filter((_, at) => held[at] === false)
}

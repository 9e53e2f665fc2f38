import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { eventually } from '../support/child.ts'

/** The commands of the program in MACHINES. docs/TESTING.md explains them. */
type Verb = 'run' | 'crash' | 'start' | 'unplug' | 'plug'

const run = promisify(execFile)
const ROOT = join(import.meta.dirname, '../../..')

/** Runs the program. Resolves with its output. */
export async function machine(verb: Verb, number: number, ...words: string[]): Promise<string> {
  const program = process.env['MACHINES']
  if (program === undefined) {
    throw new Error('MACHINES names no program that reaches three machines: see docs/TESTING.md')
  }
  const { stdout } = await run(program, [verb, String(number), ...words], { cwd: ROOT })
  return stdout.trim()
}

/** Starts a stack file of this project on the swarm, each node on its machine. */
export async function deploy(file: string, stack: string): Promise<void> {
  for (const number of [1, 2, 3]) {
    const name = await machine('run', number, 'info', '--format', '{{.Name}}')
    const label = ['node', 'update', '--label-add', `machine=${number}`, name]
    // Docker refuses it while the swarm itself changes what it knows about the machine.
    await eventually(`${name} has its label`, (see) =>
      machine('run', 1, ...label).then(
        () => true,
        (error) => !see(error),
      ),
    )
  }
  const options = ['--resolve-image', 'never', '-c', `operating/${file}`]
  await machine('run', 1, 'stack', 'deploy', ...options, stack)
}

/** Removes a stack and its volumes. */
export async function remove(stack: string): Promise<void> {
  await machine('run', 1, 'stack', 'rm', stack)
  for (const number of [1, 2, 3]) {
    const ours = ['--filter', `label=com.docker.stack.namespace=${stack}`]
    // A container uses its volume until it is removed. The swarm forgets one whose service was removed just before a power cut.
    for (let left = 'some'; left !== ''; ) {
      await machine('run', number, 'container', 'prune', '--force', ...ours)
      left = await machine('run', number, 'ps', '-aq', ...ours)
    }
    const volumes = await machine('run', number, 'volume', 'ls', '-q', ...ours)
    if (volumes !== '') await machine('run', number, 'volume', 'rm', ...volumes.split('\n'))
  }
}

/** The address of a machine. */
export function addressOf(number: number): Promise<string> {
  return machine('run', number, 'info', '--format', '{{.Swarm.NodeAddr}}')
}

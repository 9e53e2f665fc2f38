import { isInUse } from '../../common/disk/in-use.ts'
import { isLocal, type LocalNode } from '../../common/operator/maintenance.ts'
import { answers } from '../clusters/ports.ts'
import { AdvisedError, adviceFor } from './advice.ts'
import type { DeployedCluster } from './deployment.ts'

/** In a container, the line of a repair stops the node first. If the repair fails, the line does not start the node again. */
export async function withStartIfStopped(
  error: AdvisedError,
  cluster: DeployedCluster,
  name: string,
): Promise<AdvisedError> {
  const node = (await cluster.nodes()).filter(isLocal).find((each) => each.name === name)
  if (node === undefined || (await runs(node))) return error
  // A node that was down before may have an old copy of its disk, and must not be started on that copy.
  const asItIs = {
    when: `If ${name} ran until now, and you want to start it again as it is`,
    next: adviceFor(cluster, [{ do: 'start', nodes: [name] }]),
  }
  const { message, advice, alternatives } = error
  return new AdvisedError(`${name} is stopped. ${message}`, advice, [...alternatives, asItIs])
}

/** The lock is deleted with the files of a running node, so its port counts too. */
async function runs({ env, grpc }: LocalNode): Promise<boolean> {
  const [, host = '', port] = /^\[?(.*?)\]?:(\d+)$/.exec(grpc) ?? []
  return (await isInUse(env['DATA_DIR'] ?? '')) || answers(Number(port), host)
}

import type { Extension } from '../../shell/assembly.ts'
import type { Replica } from '../replica/replica.ts'
import { DIVERGENCE_ADVICE as divergenceAdvice } from './advice.ts'
import { CheckFile } from './check-file.ts'
import { ReplayCheck } from './replay-check.ts'
import { checkNoSecondCluster, SecondClusterGuard } from './second-cluster-guard.ts'

export const extension: Extension = {
  checkFolder: checkNoSecondCluster,
  async open(options, parts) {
    const machine = options.machine as Replica
    const file = new CheckFile(parts.disk, options.platform.disk.fileSystem)
    await file.open()
    const replay = new ReplayCheck({ ...parts, machine, checks: machine.results, file })
    const secondCluster = new SecondClusterGuard({ ...options, ...parts })
    parts.member.membership.noteCaller = (caller) => secondCluster.called(caller)
    const observers = [replay, secondCluster]
    return { observers, replay, secondCluster, divergenceAdvice, close: () => file.close() }
  },
}

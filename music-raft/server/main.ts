import {
  type FatalHandler,
  loadConfigOrExit,
  runUntilStopped,
} from '../../common/process/lifecycle.ts'
import { createLogger } from '../../common/process/logger.ts'
import type { Observer } from '../shell/observer.ts'
import { readRaftConfig } from './config.ts'
import { openRaftNode } from './node.ts'

const config = loadConfigOrExit(process, () => readRaftConfig(process.env))
const { log, flush } = createLogger({
  node: String(config.id),
  level: config.LOG_LEVEL,
  format: config.LOG_FORMAT,
})

/** npm start shows who leads, whatever the level of the log is. */
const supervisor: Observer = {
  leadershipChanged: (ledTerm) =>
    process.send?.({ ledTerm }, undefined, undefined, () => undefined),
}
const start = (fatal: FatalHandler) => openRaftNode(config, log, fatal, { observers: [supervisor] })
await runUntilStopped({ process, log, config, peers: config.members, flush, start })

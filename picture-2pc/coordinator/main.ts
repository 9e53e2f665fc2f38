import '../shell/backpressure.ts'
import {
  type FatalHandler,
  loadConfigOrExit,
  runUntilStopped,
} from '../../common/process/lifecycle.ts'
import { createLogger } from '../../common/process/logger.ts'
import { readCoordinatorConfig } from './config.ts'
import { openCoordinator } from './node.ts'

const config = loadConfigOrExit(process, () => readCoordinatorConfig(process.env))
const { log, flush } = createLogger({
  node: config.NODE_NAME,
  level: config.LOG_LEVEL,
  format: config.LOG_FORMAT,
})

const start = (fatal: FatalHandler) => openCoordinator(config, log, fatal)
await runUntilStopped({ process, log, config, peers: config.PARTICIPANTS, flush, start })

import '../shell/backpressure.ts'
import {
  type FatalHandler,
  loadConfigOrExit,
  runUntilStopped,
} from '../../common/process/lifecycle.ts'
import { createLogger } from '../../common/process/logger.ts'
import { readParticipantConfig } from './config.ts'
import { openParticipant } from './node.ts'

const config = loadConfigOrExit(process, () => readParticipantConfig(process.env))
const { log, flush } = createLogger({
  node: config.NODE_NAME,
  level: config.LOG_LEVEL,
  format: config.LOG_FORMAT,
})

const start = (fatal: FatalHandler) => openParticipant(config, log, fatal)
const peers = [...config.COORDINATORS, ...config.PEERS]
await runUntilStopped({ process, log, config, peers, flush, start })

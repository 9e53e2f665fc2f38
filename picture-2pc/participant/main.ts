import '../shell/few-messages-ahead.ts'
import { configured, type Fatal, live } from '../../common/lifecycle.ts'
import { createLogger } from '../../common/logger.ts'
import { optimizeOnceBusy } from '../../common/optimize-early.ts'
import { readParticipantConfig } from './config.ts'

// Most modules are loaded only now, when optimize-early.ts has set its flags.
const { openParticipant } = await import('./node.ts')

const config = configured(process, () => readParticipantConfig(process.env))
const { log, flush } = createLogger({
  node: config.NODE_NAME,
  level: config.LOG_LEVEL,
  format: config.LOG_FORMAT,
})

const start = (fatal: Fatal) => openParticipant(config, log, fatal).finally(optimizeOnceBusy)
await live({ process, log, config, flush, start })

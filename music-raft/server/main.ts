import { configured, type Fatal, live } from '../../common/lifecycle.ts'
import { createLogger } from '../../common/logger.ts'
import { optimizeOnceBusy } from '../../common/optimize-early.ts'
import { readRaftConfig } from './config.ts'

// Most modules are loaded only now, when optimize-early.ts has set its flags.
const { openRaftNode } = await import('./node.ts')

const config = configured(process, () => readRaftConfig(process.env))
const { log, flush } = createLogger({
  node: String(config.id),
  level: config.LOG_LEVEL,
  format: config.LOG_FORMAT,
})

const start = (fatal: Fatal) => openRaftNode(config, log, fatal).finally(optimizeOnceBusy)
await live({ process, log, config, flush, start })

import type { Request, Response } from 'express'
import { withStoredNames } from '../../shell/stored-names.ts'
import type { HttpDependencies } from './context.ts'
import { aboutCoordinator } from './operations.ts'

/**
 * `GET /participants?only=coordinator`: what `doctor` and `repair` need from the coordinator. It asks no participant.
 * With `verify=true` the log is read from the disk. `requests=true` adds the idempotency keys.
 */
export function showOwnState({ driver, keys, checkDisk }: HttpDependencies) {
  return async ({ query }: Request, response: Response) => {
    const { condition, damage, isWritable, freeBytes } = await driver.disk.ifWorking(() =>
      checkDisk(query['verify'] === 'true'),
    )
    const state = await driver.read((core) => ({
      core: core.snapshot(),
      requests: query['requests'] === 'true' ? keys.records() : [],
    }))
    const disk = { condition, damage, writable: isWritable, free_bytes: freeBytes }
    response.json({
      coordinator: { ...aboutCoordinator(state.core), state: withStoredNames(state), disk },
    })
  }
}

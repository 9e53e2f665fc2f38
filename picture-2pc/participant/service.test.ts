import assert from 'node:assert/strict'
import { mkdtemp, readdir, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { CodedError } from '../../common/errors.ts'
import { BlobStore } from './pictures/blob-store.ts'
import { participantServices, type ServiceDependencies } from './service.ts'

test('an upload that an overloaded participant rejects leaves no file on its disk', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'service-'))
  t.after(() => rm(folder, { recursive: true }))
  const blobs = await BlobStore.open(folder)
  const driver = {
    hasRoom: async () => true,
    read: async () => undefined,
    call: () => Promise.reject(new CodedError('OVERLOADED')),
  }
  const deps = { node: 'n1', blobs, driver, maxPictureBytes: 9 } as unknown as ServiceDependencies
  const [service] = participantServices(deps)
  const upload = service?.handlers['Upload']
  const request = { filename: 'a.png', data: Buffer.from('bytes') }
  await assert.rejects(upload?.(request) ?? Promise.resolve(), { code: 'OVERLOADED' })
  assert.deepEqual(await readdir(join(folder, 'pictures')), [])
})

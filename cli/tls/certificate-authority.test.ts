import assert from 'node:assert/strict'
import { readdir, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { temporaryFolder } from '../../test/support/leftovers.ts'
import { needsShell } from '../../test/support/needs.ts'
import { makeCertificates } from './certificate-authority.ts'
import { readTlsSetup } from './tls-setup.ts'

test('makeCertificates writes container-readable files into an owner-only folder, whatever the umask', {
  skip: needsShell,
}, async (t) => {
  const before = process.umask(0o077)
  t.after(() => process.umask(before))
  const folder = join(temporaryFolder('authority-'), 'certificates')
  await makeCertificates(folder, [])
  const modeOf = async (path: string) => (await stat(path)).mode & 0o777
  assert.equal(await modeOf(folder), 0o700)
  for (const name of await readdir(folder)) {
    const expected = name === 'ca-key.pem' ? 0o600 : 0o644
    assert.equal(await modeOf(join(folder, name)), expected, name)
  }
})

test('generated TLS certificates are accepted for listening on the address they were issued for or on 0.0.0.0, but not on another address', async () => {
  const folder = temporaryFolder('certificates-')
  await makeCertificates(folder, ['127.0.0.7'])
  const fits = ['0.0.0.0', '127.0.0.7', '127.0.1.1'].map((host) =>
    readTlsSetup(folder)?.isFor(host),
  )
  assert.deepEqual(fits, [true, true, false])
})

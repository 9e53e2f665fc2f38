import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { Agent, setGlobalDispatcher } from 'undici'
import { makeCertificates } from '../../cli/tls/certificate-authority.ts'
import { readTlsSetup, type TlsSetup } from '../../cli/tls/tls-setup.ts'
import { configureTls } from '../../common/tls/own.ts'

/**
 * Makes certificates as `npm run certificates` does. From then on the test process is a client that has one, and trusts
 * the CA. Nodes get their environment from what this resolves with. `names` are the names and addresses of nodes on
 * other machines.
 */
export async function protectTest(
  folder: string,
  names: readonly string[] = [],
): Promise<TlsSetup> {
  await makeCertificates(folder, names)
  const protection = readTlsSetup(folder)
  if (protection === null) throw new Error('there are no certificates')
  configureTls(protection.env('client'))
  const ca = await readFile(join(folder, 'ca.pem'))
  setGlobalDispatcher(new Agent({ connect: { ca } }))
  return protection
}

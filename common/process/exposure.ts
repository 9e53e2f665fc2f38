import { isIP } from 'node:net'

const LOOPBACK = /^(localhost|127(\.\d+){3}|::1)$/i

/** Whether a node without certificates may listen at this address. */
export function mayListenUnprotected(host: string, localPorts = ''): boolean {
  return localPorts.toLowerCase() === 'true' || LOOPBACK.test(host)
}

/** Whether `HOST:PORT` is certainly not on loopback. A name may be, and so is the address that stands for all. */
export function isBeyondLoopback(address: string): boolean {
  const host = address.replace(/^\[|\]?:\d+$/g, '')
  return isIP(host) !== 0 && !LOOPBACK.test(host) && !['0.0.0.0', '::'].includes(host)
}

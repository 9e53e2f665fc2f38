/** Whether a node without certificates may listen at this address. */
export function mayListenUnprotected(host: string, localPorts = ''): boolean {
  return localPorts.toLowerCase() === 'true' || /^(localhost|127(\.\d+){3}|::1)$/i.test(host)
}

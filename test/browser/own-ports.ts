import { type Cluster, clusters } from '../../cli/clusters/clusters.ts'

/** The pictures cluster of `npm start`, but with other ports. */
export function picturesOn(data: string, ports: Readonly<Record<string, number>>): Cluster {
  const usual = JSON.stringify(clusters(data)['2pc'])
  return JSON.parse(usual.replace(/\b\d{4,5}\b/g, (port) => String(ports[port] ?? port)))
}

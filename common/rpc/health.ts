import type * as grpc from '@grpc/grpc-js'
import { HealthImplementation } from 'grpc-health-check'

/** The empty name stands for the whole server. Every port has the other services. */
const ON_EVERY_PORT: readonly string[] = [
  '',
  'grpc.health.v1.Health',
  'grpc.reflection.v1.ServerReflection',
  'grpc.reflection.v1alpha.ServerReflection',
]

/**
 * Adds grpc.health.v1, which knows each service by its full name, such as `queue.QueueService`. All are NOT_SERVING at
 * first. The returned function sets the status of all.
 */
export function addHealth(
  server: grpc.Server,
  services: readonly grpc.ServiceDefinition[],
): (serving: boolean) => void {
  const paths = services.flatMap((service) => Object.values(service).map(({ path }) => path))
  const names = new Set([...ON_EVERY_PORT, ...paths.map((path) => path.split('/')[1] ?? '')])
  const health = new HealthImplementation()
  for (const name of names) health.setStatus(name, 'NOT_SERVING')
  health.addToServer(server)
  let isServing = false
  return (serving) => {
    // Whoever watches the health gets a message each time it is set.
    if (serving === isServing) return
    isServing = serving
    for (const name of names) health.setStatus(name, serving ? 'SERVING' : 'NOT_SERVING')
  }
}

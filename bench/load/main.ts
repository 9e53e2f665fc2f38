import type { ClientKind } from './client.ts'
import { connect } from './connect.ts'
import { serveOrders } from './orders.ts'

// A process that generates load for one system.

const [, , kind, ...addresses] = process.argv
serveOrders(connect(kind as ClientKind, addresses))

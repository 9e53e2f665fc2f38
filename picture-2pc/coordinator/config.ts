import {
  commonSchema,
  directory,
  integer,
  namedAddresses,
  nodeName,
  pageUrl,
  port,
  readConfig,
  token,
} from '../../common/process/config.ts'
import { DEFAULT_MAX_PICTURE_BYTES } from '../shell/limits.ts'

const schema = {
  ...commonSchema,
  NODE_NAME: nodeName('http-node1'),
  PORT: port(5000),
  GRPC_PORT: port(50050),
  PARTICIPANTS: namedAddresses(),
  DATA_DIR: directory(),
  VOTE_TIMEOUT_MS: integer(50, 60_000, 2000),
  ACK_TIMEOUT_MS: integer(50, 60_000, 2000),
  UPLOAD_TIMEOUT_MS: integer(1000, 3_600_000, 300_000),
  /** The address at which a browser finds the page. */
  PAGE: pageUrl(),
  /** Where set, pages and the HTTP API need it. */
  API_TOKEN: token(),
  MAX_PICTURE_BYTES: integer(1, 1024 ** 3, DEFAULT_MAX_PICTURE_BYTES),
}

export type CoordinatorEnvironment = ReturnType<typeof readCoordinatorConfig>

/** Throws ConfigError naming each variable that is wrong. */
export function readCoordinatorConfig(environment: Readonly<Record<string, string | undefined>>) {
  return readConfig(environment, schema)
}

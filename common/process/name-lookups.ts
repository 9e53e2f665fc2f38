/**
 * Node.js resolves only a few host names at a time. By default, a name that the name server does not answer takes ten
 * seconds, and grpc-js asks again and again for the name of a node that is gone. The names of the other nodes would
 * have to wait, and those nodes would seem dead too. Every program that calls nodes calls this first.
 */
export function limitNameLookups(environment: NodeJS.ProcessEnv): void {
  environment['RES_OPTIONS'] ??= 'timeout:1 attempts:1'
}

import { fstatSync, writeFileSync } from 'node:fs'

/** Node.js takes a write to a file for a success although a full disk has cut it short. This makes it an error. */
export function withWholeWrites<S extends NodeJS.WriteStream & { readonly fd: number }>(
  output: S,
): S {
  if (!fstatSync(output.fd).isFile()) return output
  output._write = (chunk: Buffer, _encoding, done) => {
    try {
      writeFileSync(output.fd, chunk)
    } catch (error) {
      return done(error as Error)
    }
    done()
  }
  return output
}

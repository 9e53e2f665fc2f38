// Calls sucrase, and works around two of its bugs. It keeps every line in its place, and leaves strings and comments
// as they are. So a keyword that is missing from its line afterwards was code.
import { type Transform, transform } from 'sucrase'

const EXPORT_OF_VARIABLES = /\bexport\s+(?=(?:const|let|var)\b)/g
/** The first keyword of a statement that sucrase may remove. A property of that name does not match. */
const REMOVABLE_STATEMENT =
  /^\s*(?:\/\*.*?\*\/\s*)?(?:import|export|type|interface|declare|namespace|module)(?=\s+[\p{L}_$]|\s*[{*])/u

/** The result has no types, and exports through `exports`. Exported variables become ordinary ones. */
export function transpile(source: string, hasTypes: boolean): string {
  const transforms: Transform[] = hasTypes ? ['typescript', 'imports'] : ['imports']
  const options = { transforms, disableESTransforms: true, preserveDynamicImport: true }
  const linesOf = (text: string) => transform(text, options).code.split('\n')
  const lines = withoutVariableExports(source.split('\n'), linesOf(source))
  return withSemicolons(lines, linesOf).join('\n')
}

/** Of `export const a = 1, b = 2`, sucrase declares only `a`. A handler is found without `export` too. */
function withoutVariableExports(
  source: readonly string[],
  output: readonly string[],
): readonly string[] {
  const count = (line = '') => line.match(EXPORT_OF_VARIABLES)?.length ?? 0
  return source.map((line, at) =>
    count(output[at]) < count(line) ? line.replace(EXPORT_OF_VARIABLES, '') : line,
  )
}

/**
 * Sucrase removes a statement with its semicolon, so a `[` or `(` after it would continue the statement before it. A line
 * inside a type can look like a statement. But there, sucrase refuses an empty statement, or removes it too.
 */
function withSemicolons(source: readonly string[], linesOf: (text: string) => string[]): string[] {
  const beginsStatement = (at: number) => {
    try {
      return linesOf(source.with(at, `;;${source[at]}`).join('\n'))[at]?.startsWith(';')
    } catch {
      return false
    }
  }
  return linesOf(source.join('\n')).map((line, at) => {
    const [beginning = ''] = REMOVABLE_STATEMENT.exec(source[at] ?? '') ?? []
    // The first line must keep "use strict" at its beginning.
    return at === 0 || line.startsWith(beginning) || !beginsStatement(at) ? line : `;${line}`
  })
}

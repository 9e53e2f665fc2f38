import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { transform } from 'sucrase'
import { isJavaScript } from './solution/syntax.ts'

/** The starters are not compiled. They ship as sources. */
const STARTERS = join(import.meta.dirname, '../../exercises/starters')
const DECLARATION_OF_IO = /^declare const io: (\{.*?^\})/ms

/** The starter of an exercise, in the language that the name of the new file asks for. */
export function starterFor(exercise: string, path: string): string {
  const source = readFileSync(join(STARTERS, `${exercise}.ts`), 'utf8')
  if (!isJavaScript(path)) return source
  // An editor completes `io.` from JSDoc too. `var` declares `io` without replacing its value.
  const withJsDoc = source.replace(DECLARATION_OF_IO, (_, type: string) => {
    return `/** @type {${type.replace(/\/\*\* (.*) \*\//g, '// $1')}} */\nvar io // The checker gives it its value.`
  })
  const { code } = transform(withJsDoc, { transforms: ['typescript'], disableESTransforms: true })
  return code.replace(/\n\s*\n/g, '\n\n')
}

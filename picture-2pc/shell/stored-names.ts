/**
 * Logs, checkpoints, backups and recordings hold the objects of the cores as JSON, and keep the names of the first
 * release. This is the one translation. wire.ts does the same for the protos. This code also runs in browsers.
 */

type Names = Readonly<Record<string, string>>

/** The keys of the cores, and the stored ones. A checkpoint also has them as values of `list`. */
const KEYS: Names = {
  incarnation: 'run',
  incarnations: 'runs',
  logPosition: 'place',
  lastCommits: 'members',
  heuristicDecisions: 'byHand',
  // Only in recordings.
  accepted: 'coordinator',
  supersedes: 'follows',
  helloReply: 'welcome',
  decisionRequest: 'query',
  decisionRequests: 'inquiry',
}

/** The values of `type` in records, and of `kind` in inputs and outputs. */
const KINDS: Names = {
  participant: 'member',
  accept: 'follow',
  heuristicDecision: 'byHand',
  helloReply: 'welcome',
  decisionRequest: 'query',
}

const toStored = translator(KEYS, KINDS)
const fromStored = translator(inverse(KEYS), inverse(KINDS))

/**
 * This works on the text, which is faster than a walk through a million pictures. It cannot match inside a string,
 * because JSON escapes the quotes there. But no object may have keys that come from outside, such as names of pictures.
 */
function translator(keys: Names, kinds: Names): (json: string) => string {
  const spellings = new Map<string, string>()
  for (const [from, to] of Object.entries(keys)) {
    spellings.set(`"${from}":`, `"${to}":`).set(`"list":"${from}"`, `"list":"${to}"`)
  }
  for (const [from, to] of Object.entries(kinds)) {
    for (const key of ['type', 'kind']) spellings.set(`"${key}":"${from}"`, `"${key}":"${to}"`)
  }
  const pattern = new RegExp([...spellings.keys()].join('|'), 'g')
  return (json) => json.replace(pattern, (found) => spellings.get(found) ?? found)
}

function inverse(names: Names): Names {
  return Object.fromEntries(Object.entries(names).map(([from, to]) => [to, from]))
}

export function stringifyStored(value: unknown): string {
  return toStored(JSON.stringify(value))
}

/** Throws SyntaxError. */
export function parseStored(json: string): unknown {
  return JSON.parse(fromStored(json))
}

/** For a value that is a part of other JSON. */
export function withStoredNames(value: object): object {
  return JSON.parse(stringifyStored(value))
}

export function withCoreNames<Value>(stored: unknown): Value {
  return parseStored(JSON.stringify(stored)) as Value
}

/** The stored name of a kind of record or output. Events and recordings show this one. */
export function storedKind(kind: string): string {
  return KINDS[kind] ?? kind
}

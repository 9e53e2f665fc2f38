const [QUOTE, ESCAPE, COMMA, OPEN, CLOSE, OPEN_LIST, CLOSE_LIST] = Buffer.from('"\\,{}[]')

/** Adds a number to a hash of 32 bits. Disks and other nodes hold such hashes, so this file must never compute others. */
export function mix(hash: number, value: number): number {
  const product = Math.imul(hash ^ value, 0x9e3779b1) + 1
  return product ^ (product >>> 15)
}

/** A hash of JSON text. The members of an object are added up, so that their order does not count. */
export function digestOf(json: string): number {
  const outer: number[] = []
  let [hash, members, lists, isInString] = [0, 0, 0, false]
  for (let at = 0; at < json.length; at += 1) {
    const char = json.charCodeAt(at)
    if (char === QUOTE) isInString = !isInString
    if (isInString) hash = mix(hash, char === ESCAPE ? -json.charCodeAt(++at) : char)
    else if (char === OPEN) {
      outer.push(lists, members, hash)
      hash = members = lists = 0
    } else if (char === CLOSE || (char === COMMA && lists === 0)) {
      // Without these two rounds, small changes in two members could cancel each other.
      members = (members + mix(mix(hash, 0), 0)) | 0
      hash = 0
      if (char === COMMA) continue
      hash = mix(mix(outer.pop() ?? 0, char), members)
      members = outer.pop() ?? 0
      lists = outer.pop() ?? 0
    } else {
      lists += Number(char === OPEN_LIST) - Number(char === CLOSE_LIST)
      hash = mix(hash, char)
    }
  }
  return hash
}

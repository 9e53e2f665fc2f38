import type { World } from '../world.ts'
import type { Checker } from './checker.ts'

/**
 * A picture that only transactions change is the same on every node: what the committed transactions make
 * of it, in the order in which they were decided. Each of them found the picture that its If-Match names.
 * An upload of the bytes that the picture has keeps its likes.
 */
export const atomicity: Checker = (world) => {
  for (const filename of world.transactional) {
    const expected = replay(world, filename)
    for (const { name, core } of world.participantProcesses) {
      const picture = core.state.pictures.get(filename)
      const found = picture === undefined ? 'none' : `${picture.sha256} ${picture.likes} likes`
      if (found !== expected) return `${filename} on ${name}: ${found}, expected ${expected}`
    }
  }
  return null
}

function replay({ history }: World, filename: string): string {
  let picture = null as { sha256: string; likes: number } | null
  for (const id of history.commits) {
    const fact = history.fact(id)
    if (fact.filename !== filename) continue
    const { operation } = fact
    const { ifMatch } = operation
    const isMet = picture !== null && (ifMatch === '*' || ifMatch?.includes(picture.sha256))
    if (ifMatch !== undefined && !isMet) return `an abort of ${id}, whose If-Match was not met`
    switch (operation.kind) {
      case 'upload':
        if (picture?.sha256 !== operation.sha256) picture = { sha256: operation.sha256, likes: 0 }
        break
      case 'delete':
        picture = null
        break
      case 'like':
        if (picture !== null) picture.likes += 1
        break
      default:
        operation satisfies never
    }
    // A later upload would hide a wrong count, so each answer is judged too.
    const told = fact.outcome?.likes
    if (picture === null || told === undefined) continue
    if (told !== picture.likes) return `${picture.likes} likes in the answer to ${id}, not ${told}`
  }
  return picture === null ? 'none' : `${picture.sha256} ${picture.likes} likes`
}

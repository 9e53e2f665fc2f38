/** The coordinator takes no longer name. */
const MAX_BYTES = 255

/** `image.jpg` becomes `image-TAG.jpg`. A name that would get too long is cut before the tag. */
export function otherName(name: string, tag: string): string {
  const dot = name.search(/(\.[^.]{1,10})?$/)
  const stem = [...name.slice(0, dot)]
  const whole = () => `${stem.join('')}-${tag}${name.slice(dot)}`
  while (new TextEncoder().encode(whole()).length > MAX_BYTES) stem.pop()
  return whole()
}

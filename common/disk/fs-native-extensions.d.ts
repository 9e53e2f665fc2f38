/** The one function used of a package that ships no types. */
declare module 'fs-native-extensions' {
  /** Takes a lock on a range of an open file (an open-file-description lock); false if held. Length 0: to its end. */
  export function tryLock(
    fd: number,
    offset: number,
    length: number,
    options: { readonly shared: boolean },
  ): boolean
}

/** What a recording or a trace needs to know of a command beside its text. The names `key` and `text` make a recording pseudonymize these fields. */
export interface CommandDetails {
  /** For a REPEAT, this is the kind of the command that it repeats. */
  readonly operation: string
  /** The ids and titles of the songs that it adds. */
  readonly songs?: readonly { readonly key: string; readonly text: string }[]
  readonly up?: boolean
}

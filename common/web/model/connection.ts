/** The state of the connection. Times are by this page's clock. */
export type Connection =
  | { readonly kind: 'connecting'; readonly before: number | null }
  | { readonly kind: 'live'; readonly since: number }
  | {
      readonly kind: 'lost'
      /** When the last event came. Null if none has come. */
      readonly before: number | null
      readonly reason: string
    }

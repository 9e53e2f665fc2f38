/** A client session (§6.3): the client's last request, kept to detect a retry. */
export interface Session<Answer> {
  readonly clientId: string
  /** The id of the last request that was applied. */
  readonly requestId: number
  /** The digest of that request. If a different request comes with the same id, its digest differs. */
  readonly asked: number
  readonly answer: Answer
}

/** The idempotency key of a request, as its log entry holds it. */
export interface SessionRequest {
  readonly clientId: string
  /** A client has one request at a time, and each has a higher id than the one before. */
  readonly requestId: number
  /** Part of the entry, so that all nodes expire the same sessions. */
  readonly maxSessions: number
  /** At most this many entries are in the log from the first attempt to this one. 0: this is the first attempt. */
  readonly triedAgo?: number
}

/**
 * How a request ended. Without an answer it was not applied now:
 * - `FORGOTTEN`: an earlier attempt may have been applied, and the client's session has expired.
 * - `STALE_REQUEST`: the client has already had an answer to a later request.
 * - `REQUEST_ID_REUSED`: the client's last request had the same id and was a different one.
 */
export type SessionResult<Answer> =
  | { readonly kind: 'applied' | 'replayed'; readonly answer: Answer }
  | { readonly kind: 'FORGOTTEN' | 'STALE_REQUEST' | 'REQUEST_ID_REUSED' }

/** Makes a request take effect once, however often it is in the log (§6.3). It is a part of a state machine. */
export class Sessions<Answer> {
  /** By client id. The client with the newest request is the last. */
  readonly #sessions = new Map<string, Session<Answer>>()

  constructor(sessions: Iterable<Session<Answer>> = []) {
    for (const session of sessions) this.#sessions.set(session.clientId, session)
  }

  get size(): number {
    return this.#sessions.size
  }

  /** For a snapshot: the least recently used session first. Later requests do not change what this returns. */
  list(): Session<Answer>[] {
    return [...this.#sessions.values()]
  }

  /** Calls `execute`, unless the request may have been applied before. A retry gets the cached answer. */
  applyOnce(
    { clientId, requestId, maxSessions, triedAgo = 0 }: SessionRequest,
    asked: number,
    execute: () => Answer,
  ): SessionResult<Answer> {
    const known = this.#sessions.get(clientId)
    // Each entry expires one session at most, and never one of the last `maxSessions`.
    if (known === undefined && triedAgo > maxSessions) return { kind: 'FORGOTTEN' }
    if (known === undefined || requestId > known.requestId) {
      const answer = execute()
      this.#touch({ clientId, requestId, asked, answer }, maxSessions)
      return { kind: 'applied', answer }
    }
    this.#touch(known, maxSessions)
    if (requestId < known.requestId) return { kind: 'STALE_REQUEST' }
    if (asked !== known.asked) return { kind: 'REQUEST_ID_REUSED' }
    return { kind: 'replayed', answer: known.answer }
  }

  /** If there are too many sessions, the least recently used one expires. */
  #touch(session: Session<Answer>, maxSessions: number): void {
    this.#sessions.delete(session.clientId) // so that it becomes the last
    this.#sessions.set(session.clientId, session)
    if (this.#sessions.size <= maxSessions) return
    for (const oldest of this.#sessions.keys()) {
      this.#sessions.delete(oldest)
      if (this.#sessions.size <= maxSessions) return
    }
  }
}

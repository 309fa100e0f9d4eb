export interface CallOptions {
  /** Milliseconds after which the call rejects. Default 5000, plus the time until a sole founder forms its cluster. */
  readonly timeoutMs?: number | undefined;
  /** Aborts the call. */
  readonly signal?: AbortSignal | undefined;
}

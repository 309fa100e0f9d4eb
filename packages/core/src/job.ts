/** Passed to a job that must run in only one place at a time: on the leader, or under a lock. */
export interface JobContext {
  /** Aborts when the job must stop, which is before another holder can start. */
  readonly signal: AbortSignal;
  /**
   * A fencing token, greater than the token of every earlier holder. A paused process can resume after its successor
   * has started, so send the token with each write to an external resource, and have the resource reject older tokens.
   */
  readonly token: number;
  /** Checks the clock, so it reports a loss even if a blocked event loop has delayed `signal`. */
  isHeld(): boolean;
}

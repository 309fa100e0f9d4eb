/** Enabled in production: the Raft core must stop when an invariant is violated. */
export function assert(condition: boolean, message: string): asserts condition {
  if (!condition) broken(message);
}

/** Use this on hot paths, where building the message for `assert` would cost more than the work itself. */
export function broken(message: string): never {
  throw new Error(`Raft invariant violated: ${message}`);
}

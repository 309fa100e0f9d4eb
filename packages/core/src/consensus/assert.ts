/** Stays on in production: a consensus that finds itself in an impossible state must stop, not go on. */
export function assert(condition: boolean, message: string): asserts condition {
  if (!condition) broken(message);
}

/** For checks on the way of every entry, where building the message for `assert` would cost more than the work. */
export function broken(message: string): never {
  throw new Error(`consensus invariant broken: ${message}`);
}

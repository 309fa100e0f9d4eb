import { InvalidArgumentError } from '../errors.js';

// A query may throw `InvalidArgumentError` on purpose, so the simulator needs a mark to recognize the library's own refusals.
// It is a property, because a thrown value may be copied.

const INVALID = Symbol.for('raft.invalidCall');

/** The error for a call that is malformed or unknown, or for a query that changes the state. */
export const invalidCall = (message: string): InvalidArgumentError =>
  Object.defineProperty(new InvalidArgumentError(message), INVALID, { value: true });

export const isInvalidCall = (error: object): boolean => INVALID in error;

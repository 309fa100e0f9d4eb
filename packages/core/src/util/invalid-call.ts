import { InvalidArgumentError } from '../errors.js';

// A query may throw `InvalidArgumentError` on purpose, so the simulator needs a mark to recognize the library's own refusals.
// It is a property, because a thrown value may be copied.

const INVALID = Symbol.for('raft.invalidCall');

/** The error for a call that is malformed or unknown, or for a query that changes the state. */
export const invalidCall = (message: string): InvalidArgumentError => asInvalidCall(new InvalidArgumentError(message));

/** Marks the error of a check that other code shares. */
export const asInvalidCall = <Thrown>(error: Thrown): Thrown =>
  error instanceof InvalidArgumentError ? Object.defineProperty(error, INVALID, { value: true }) : error;

export const isInvalidCall = (error: object): boolean => INVALID in error;

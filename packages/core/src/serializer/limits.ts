import { InvalidArgumentError } from '../errors.js';
import { isError, isInstance } from '../util/realms.js';
import { isStackOverflow } from '../util/thrown.js';

// Members must agree on whether a value can be encoded. How deep a function can recurse depends on the runtime, the thread and the
// optimizer, and ranges from about 1,600 to 17,000 levels. So the built-in codecs recurse only to a small depth, and have fixed
// limits. The limits decide whether a command in the log is rejected, so they cannot change.

/** A deeper value is encoded without recursion, which is slower. Any row fits, even inside a log entry. */
export const MAX_RECURSION = 128;
/** The levels of an encoded value. This bounds the work list. */
export const MAX_DEPTH = 40_000;
/**
 * The levels of a copy, such as a command's result. An accepted result must still be encodable inside a log entry or a response.
 * This is also above the depth that any stack allowed in earlier releases, so a replay rejects no command that they accepted.
 */
export const MAX_COPY_DEPTH = 20_000;

const EXCEEDS_LIMIT = Symbol.for('raft.exceedsLimit');

/** The engine reports each of its limits with a `RangeError`. */
export function explainLimit(error: unknown, what: string): unknown {
  if (!isInstance(error, RangeError)) return error;
  const message = `${what} is too large or too deeply nested to encode: ${error.message}`;
  return Object.defineProperty(new InvalidArgumentError(message), EXCEEDS_LIMIT, { value: true });
}

/** Whether a codec has failed because of a value's size or depth. A custom codec usually recurses. */
export const exceedsLimit = (error: unknown): boolean =>
  isStackOverflow(error) || (isError(error) && EXCEEDS_LIMIT in error);

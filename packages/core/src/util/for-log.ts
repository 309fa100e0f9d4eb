import { CommandRejectedError } from '../errors.js';
import { framesOf, safeFrames } from './frames.js';
import { isError } from './realms.js';
import { attempt, codeOf } from './thrown.js';

const MAX_CODE_LENGTH = 200;

/** The only part of a rejection that may reach a disk, unless it is too long to be a code. */
export const storedCode = (code: string | number | undefined): string | number | undefined =>
  String(code).length > MAX_CODE_LENGTH ? undefined : code;

/** An application may unwrap a rejection, and throw only its `cause`. */
const rejectionCauses = new WeakSet<object>();

/** Gives a rejection the copy of the value that its command threw. */
export function withCause<Rejection extends Error>(rejection: Rejection, cause: unknown): Rejection {
  if (Object(cause) === cause) rejectionCauses.add(cause as object);
  return Object.assign(rejection, { cause });
}

/**
 * Returns what a log, a trace or a job's record may have of an error. A rejection can quote a password anywhere, and so can an error
 * that wraps it. Either is replaced by a rejection that has only the code of its cause and the locations of its stack.
 */
export function forLog(error: unknown): unknown {
  const parts = partsOf(error);
  const rejection = parts.find(isRejection);
  if (rejection === undefined) return error;
  const thrown = rejectionCauses.has(rejection) ? rejection : (rejection as Error).cause;
  const code = storedCode(codeOf(thrown));
  const others = new Set(
    parts.filter((each) => isError(each) && !isRejection(each)).flatMap((each) => storedCode(codeOf(each)) ?? []),
  );
  const message = `a command was rejected${code === undefined ? '' : ` with the code ${code}`}; its message is not logged, because it may quote a secret${others.size > 0 ? `; other errors: ${[...others].join(', ')}` : ''}`;
  // Only the leader has the stack of the thrown value.
  const stacks = [thrown, error].map((each) => attempt(() => safeFrames(framesOf(each as Error), '')) ?? []);
  const frames = stacks.find(({ length }) => length > 0) ?? [];
  const cause = Object.assign(new Error(message), { stack: `Error: ${message}` }, code !== undefined && { code });
  const stack = [`CommandRejectedError: ${message}`, ...frames].join('\n    at ');
  return Object.assign(new CommandRejectedError(cause), { stack });
}

const isRejection = (value: object): boolean =>
  rejectionCauses.has(value) || (isError(value) && codeOf(value) === 'RAFT_COMMAND_REJECTED');

/** Follows the data properties of errors, arrays and plain objects, such as `cause`, `errors` and `outcomes`, as far as a rejection. */
function partsOf(error: unknown): object[] {
  const seen = new Set([error]);
  const parts: object[] = [];
  for (const value of seen) {
    // Inspecting a proxy can throw.
    attempt(() => {
      if (typeof value !== 'object' || value === null) return;
      const isData = isError(value) || Array.isArray(value) || Object.getPrototypeOf(value) === Object.prototype;
      parts.push(value);
      if (!isData || isRejection(value)) return;
      for (const property of Object.values(Object.getOwnPropertyDescriptors(value))) seen.add(property.value);
    });
  }
  return parts;
}

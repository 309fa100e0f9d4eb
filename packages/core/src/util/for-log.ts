import { CommandRejectedError } from '../errors.js';
import { framesOf, safeFrames } from './frames.js';
import { isError } from './realms.js';
import { attempt, codeOf } from './thrown.js';

/** An error can refer to a large graph of objects, such as an HTTP client's request. */
const MAX_VISITS = 10_000;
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
  const found = attempt(() => findRejection(error));
  if (found === undefined) return error;
  const code = storedCode(codeOf(found.thrown));
  const message = `a command was rejected${code === undefined ? '' : ` with the code ${code}`}; its message is not logged, because it may quote a secret`;
  // Only the leader has the stack of the thrown value.
  const stacks = [found.thrown, error].map((each) => attempt(() => safeFrames(framesOf(each as Error), '')) ?? []);
  const frames = stacks.find(({ length }) => length > 0) ?? [];
  const cause = Object.assign(new Error(message), { stack: `Error: ${message}` }, code !== undefined && { code });
  const stack = [`CommandRejectedError: ${message}`, ...frames].join('\n    at ');
  return Object.assign(new CommandRejectedError(cause), { stack });
}

/** Searches the data properties of errors, arrays and plain objects, such as `cause`, `errors` and `outcomes`. */
function findRejection(error: unknown): { readonly thrown: unknown } | undefined {
  const seen = new Set<unknown>([error]);
  for (const value of seen) {
    if (typeof value !== 'object' || value === null) continue;
    if (rejectionCauses.has(value)) return { thrown: value };
    if (isError(value) && codeOf(value) === 'RAFT_COMMAND_REJECTED') return { thrown: value.cause };
    const isData = isError(value) || Array.isArray(value) || Object.getPrototypeOf(value) === Object.prototype;
    if (!isData || seen.size > MAX_VISITS) continue;
    for (const property of Object.values(Object.getOwnPropertyDescriptors(value))) seen.add(property.value);
  }
  return undefined;
}

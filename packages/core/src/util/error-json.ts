import { isError } from './realms.js';

/** Beyond this many errors in one log record, causes appear with their message only. */
const MAX_ERRORS = 16;

/**
 * Calls `log`, during which `JSON.stringify(error)` includes the message, stack and cause. These are not enumerable, so
 * a JSON logger would print `{}`; pino makes an exception only for a field named `err`.
 *
 * The error gets a `toJSON` method for the duration of the call. A copy would break loggers that compare the error or
 * read its private fields, and a permanent method would put stack traces into an application's HTTP responses.
 */
export function withErrorJson(error: unknown, log: () => void): void {
  if (!isError(error) || 'toJSON' in error) return log();
  const toJSON = (): unknown => plainError(error, new Set());
  // This has no effect on a frozen error.
  Reflect.defineProperty(error, 'toJSON', { value: toJSON, configurable: true });
  try {
    log();
  } finally {
    Reflect.deleteProperty(error, 'toJSON');
  }
}

/**
 * Omits properties that hold objects: they can be circular, and an HTTP client's error has the request with its
 * credentials. `seen` holds the errors that have been converted, because causes can form a cycle.
 */
function plainError(error: Error & { code?: unknown; errors?: unknown }, seen: Set<Error>): object {
  seen.add(error);
  const nested = (inner: unknown): unknown => {
    if (inner === undefined || isJsonPrimitive(inner)) return inner;
    if (!isError(inner)) return typeof inner === 'bigint' ? String(inner) : `[${typeof inner}]`;
    // Despite its type, a message can be any value, including one that is circular.
    const text: unknown = inner.message;
    if (seen.has(inner) || seen.size >= MAX_ERRORS) return String(text);
    // An error with its own `toJSON` may be hiding credentials.
    return 'toJSON' in inner ? inner : plainError(inner, seen);
  };
  const { name, message, code, stack, cause, errors } = error;
  const fields = Object.entries({ type: name, ...(error as object), message, code, stack });
  return {
    ...Object.fromEntries(fields.filter(([, value]) => isJsonPrimitive(value))),
    cause: nested(cause),
    ...(Array.isArray(errors) && { errors: errors.map(nested) }),
  };
}

function isJsonPrimitive(value: unknown): boolean {
  return value === null || typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean';
}

import { isCollection, isError, isInstance } from './realms.js';

const MAX_PREVIEW_CHARS = 500;

/**
 * Returns a message for any value that application code may throw. It never throws itself, although `String(value)`
 * does for an object without a prototype, and even `instanceof` does for a revoked proxy.
 */
export function describeThrown(value: unknown): string {
  const message = attempt(() => messageOf(value));
  if (typeof message === 'string' && message !== '') return message;
  const text = attempt(() => preview(value)) ?? 'an object that cannot be printed';
  const shown = text.length > MAX_PREVIEW_CHARS ? `${text.slice(0, MAX_PREVIEW_CHARS)}...` : text;
  return `a value that is not an Error was thrown: ${shown}`;
}

/** Returns the same string for thrown values with the same message, `code` and `cause.code`. It never throws. */
export function failureKey(value: unknown): string {
  const error = value as { code?: unknown; cause?: { code?: unknown } };
  const codes = attempt(() => `${String(error.code)} ${String(error.cause?.code)}`);
  return `${codes} ${describeThrown(value)}`;
}

export function codeOf(thrown: unknown): string | number | undefined {
  const code = attempt((): unknown => Object(thrown).code);
  return typeof code === 'string' || Number.isFinite(code) ? (code as string | number) : undefined;
}

/** Engines give this error no code. Bun ends the message with a period. */
export const isStackOverflow = (error: unknown): boolean =>
  isInstance(error, RangeError) && /^Maximum call stack size exceeded\.?$/.test(error.message);

/** For reading or copying a thrown value, where a second error must not replace the first. */
export function attempt<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    // The caller falls back to a less specific result.
    return undefined;
  }
}

export function messageOf(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (isError(value)) return attempt(() => `${value.message as unknown as string | number}`) || value.name;
  const { message, toString } = value as { message?: unknown; toString?: unknown };
  if (typeof message === 'string') return message;
  if (typeof toString !== 'function' || Array.isArray(value)) return undefined;
  const text: unknown = toString.call(value);
  return text === Object.prototype.toString.call(value) ? undefined : text;
}

function preview(value: unknown): string {
  if (typeof value === 'function') return `function ${value.name}`;
  if (value === undefined) return 'undefined';
  if (typeof value === 'symbol' || typeof value === 'bigint' || typeof value === 'number') return value.toString();
  const seen = new Set<unknown>();
  return JSON.stringify(value, (_, part: unknown) => {
    if (typeof part === 'bigint' || typeof part === 'symbol') return part.toString();
    if (typeof part !== 'object' || part === null) return part;
    if (seen.has(part)) return '[repeated]';
    // Each object has added a character, so the rest is cut off anyway. Visiting it could overflow the stack on some members.
    if (seen.size > MAX_PREVIEW_CHARS) return null;
    seen.add(part);
    return isCollection(part) ? [...part] : part;
  });
}

import { isObject } from '../serializer/objects.js';

// In a definition with a `version`, the `code` of a thrown error reaches remote callers as `error.cause.code`. Other
// definitions must not send it: encoded results are part of the state, and a replay of a stored log must reproduce them.

const KEPT = Symbol.for('raft.keptCode');

export type KeptCode = string | number;

/** Marks `error` as carrying the code of `thrown`, if that has one. */
export function keepCode<Value>(error: Value, thrown: unknown): Value {
  const code: unknown = isObject(thrown) ? Reflect.get(thrown, 'code') : undefined;
  if (isObject(error) && (typeof code === 'string' || Number.isFinite(code)))
    Reflect.defineProperty(error, KEPT, { value: code, configurable: true });
  return error;
}

export function keptCodeOf(error: unknown): KeptCode | undefined {
  return isObject(error) ? (Reflect.get(error, KEPT) as KeptCode | undefined) : undefined;
}

/** Gives a decoded error the cause that it had where it was thrown. */
export function withKeptCode<Decoded extends Error>(error: Decoded, code: KeptCode): Decoded {
  error.cause = Object.assign(new Error(error.message), { code });
  return keepCode(error, error.cause);
}

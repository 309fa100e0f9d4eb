import { inspect } from 'node:util';
import * as core from '@raft/core';
import { isError } from '@raft/core/internal';
import { LeaseLostError } from '@raft/kv';

// A structured clone of an error loses its class and all properties but the message, the stack and the cause.

export interface PortableError {
  readonly name: string;
  readonly message: string;
  readonly stack: string | undefined;
  readonly properties: Readonly<Record<string, unknown>>;
  readonly cause: Portable | undefined;
}

/** A value that can be sent to another thread. */
export type Portable = { readonly error: PortableError } | { readonly value: unknown };

const maxCauses = 8;
const classes: Readonly<Record<string, unknown>> = { ...core, LeaseLostError, RangeError, SyntaxError, TypeError };

/** Never throws. A value that cannot be cloned becomes its description. */
export function toPortable(value: unknown, depth: number = 0): Portable {
  if (!isError(value)) return { value: cloneable(value) };
  const { name, message, stack } = value;
  const entries = Object.entries(value).filter(([key]) => key !== 'cause');
  const properties = Object.fromEntries(entries.map(([key, property]) => [key, cloneable(property)]));
  const cause = value.cause === undefined || depth === maxCauses ? undefined : toPortable(value.cause, depth + 1);
  return { error: { name, message, stack, properties, cause } };
}

export function fromPortable(portable: Portable): unknown {
  if ('value' in portable) return portable.value;
  const { name, message, stack, properties, cause } = portable.error;
  const known = Object.hasOwn(classes, name) ? classes[name] : undefined;
  const fallback = 'maybeDone' in properties ? core.RaftError : Error;
  // The constructors differ, so create a plain error with the prototype of the class.
  const options = cause === undefined ? {} : { cause: fromPortable(cause) };
  const error = Reflect.construct(Error, [message, options], typeof known === 'function' ? known : fallback) as Error;
  return Object.assign(error, { name, stack }, properties);
}

function cloneable(value: unknown): unknown {
  if (typeof value !== 'object' && typeof value !== 'function' && typeof value !== 'symbol') return value;
  try {
    return structuredClone(value);
  } catch {
    return inspect(value);
  }
}

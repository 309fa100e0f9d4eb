import { prototypeOf } from './objects.js';

/** One step from a value to a part of it: a property, the value of a Map key, or the nth key of a Map or Set. */
type PathStep = string | symbol | { readonly mapKey: unknown } | { readonly keyAt: number };

/** A linked list, so that a traversal can remember a path without copying it. The root is undefined. */
export type Path = { readonly parent: Path; readonly step: PathStep } | undefined;

/** Formats a path like the expression that reads it: `state.users.get("ada").roles[0]`. */
export function formatPath(root: string, path: Path): string {
  let text = '';
  for (let at = path; at !== undefined; at = at.parent) text = formatStep(at.step) + text;
  return root + text;
}

function formatStep(step: PathStep): string {
  if (typeof step === 'symbol') return `[${step.toString()}]`;
  if (typeof step === 'string') return /^\d+$/.test(step) ? `[${step}]` : `.${step}`;
  return 'keyAt' in step ? `.keys()[${step.keyAt}]` : `.get(${formatValue(step.mapKey)})`;
}

/** Describes a value for an error message. Runs no user code, except possibly a `constructor` getter. */
export function formatValue(value: unknown): string {
  if (typeof value === 'string') return JSON.stringify(value.length > 40 ? `${value.slice(0, 40)}...` : value);
  if (typeof value === 'function') return 'a function';
  if (typeof value === 'bigint') return `${value}n`;
  if (typeof value !== 'object' || value === null) return Object.is(value, -0) ? '-0' : String(value);
  const prototype: { constructor?: { name?: unknown } } | null = prototypeOf(value);
  if (prototype === null) return 'an object without a prototype';
  if (prototype === Object.prototype) return 'a plain object';
  const name = prototype.constructor?.name;
  if (typeof name !== 'string' || name === 'Object' || name === '') return 'an object with a custom prototype';
  return `${/^[AEIO]/.test(name) ? 'an' : 'a'} ${name}`;
}

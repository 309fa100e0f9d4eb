// Checks for the arguments of public functions, whose callers may not be type-checked. Each throws
// InvalidArgumentError. Messages never contain a string that the caller passed, because it may be a secret.
import { InvalidArgumentError } from '../errors.js';
import { escapeControls } from './escape-controls.js';

/** Timers fire immediately if their delay is larger. */
export const MAX_TIMER_MS = 0x7fff_ffff;

/** Returns the error for a value of the wrong type. `expected` completes "must be", as in "a string". */
export function wrongType(name: string, expected: string, value: unknown): InvalidArgumentError {
  return new InvalidArgumentError(`invalid ${name}: must be ${expected}, got ${describeType(value)}`);
}

/** Like {@link wrongType}, for an argument that must be a number. The message shows a number that is out of range. */
export function wrongNumber(name: string, expected: string, value: unknown): InvalidArgumentError {
  if (typeof value !== 'number') return wrongType(name, expected, value);
  return new InvalidArgumentError(`invalid ${name} ${value}: must be ${expected}`);
}

export function checkInteger(name: string, value: unknown, min: number, max?: number): number {
  const number = value as number;
  if (Number.isSafeInteger(number) && number >= min && (max === undefined || number <= max)) return number;
  throw wrongNumber(name, `an integer ${max === undefined ? `of at least ${min}` : `from ${min} to ${max}`}`, value);
}

/** Checks a delay for a timer. */
export function checkTimeout(value: unknown, name: string = 'timeoutMs'): void {
  if (typeof value === 'number' && value > 0 && value < MAX_TIMER_MS + 1) return;
  throw wrongNumber(name, `1-${MAX_TIMER_MS} milliseconds`, value);
}

export function checkType(name: string, value: unknown, type: 'boolean' | 'function' | 'string'): void {
  if (typeof value !== type) throw wrongType(name, `a ${type}`, value);
}

/** Like {@link checkType}, but also accepts undefined. */
export function checkOptional(name: string, value: unknown, type: 'boolean' | 'function' | 'string'): void {
  if (value !== undefined) checkType(name, value, type);
}

/** Returns `fallback` for undefined and null. Rejects a value such as 'false', which is truthy but means the opposite. */
export function checkFlag(name: string, value: unknown, fallback: boolean): boolean {
  const flag = value ?? fallback;
  if (flag === true || flag === 1 || flag === 'true') return true;
  if (flag === false || flag === 0) return false;
  throw wrongType(name, 'a boolean', value);
}

/** Converts a decimal string, for the few arguments that have always worked with one. Other values are unchanged. */
export function fromDecimal<Value>(value: Value): Value | number {
  return typeof value === 'string' && /^\d+(\.\d+)?$/.test(value) ? Number(value) : value;
}

export function checkList<Item>(name: string, list: readonly Item[]): readonly Item[] {
  if (!Array.isArray(list)) throw wrongType(name, 'an array', list);
  return list as readonly Item[];
}

/** Accepts an object whose data is in its properties. An array, a Map or a promise would appear to be empty. */
export function checkObject(name: string, value: unknown): asserts value is object {
  if (typeof value !== 'object' || value === null || isContainer(value)) throw wrongType(name, 'an object', value);
}

function isContainer(value: object): boolean {
  return Symbol.iterator in value || typeof (value as { then?: unknown }).then === 'function';
}

/** Does not use `instanceof`, which fails for polyfills and in other realms, such as those of Jest and jsdom. */
export function isSignal(value: unknown): value is AbortSignal {
  const signal = value as Partial<AbortSignal> | null | undefined;
  return typeof signal?.addEventListener === 'function' && typeof signal.aborted === 'boolean';
}

function describeType(value: unknown): string {
  if (value === undefined || value === null) return String(value);
  if (Array.isArray(value)) return 'an array';
  const tag = typeof value === 'object' ? Object.prototype.toString.call(value).slice(8, -1) : typeof value;
  if (tag === 'Object') return 'an object';
  return `${/^[AEIO]/.test(tag) ? 'an' : 'a'} ${tag}`;
}

/** UTF-8 cannot represent a lone surrogate, so an identifier with one would change on the wire and on disk. */
export const hasLoneSurrogate = (text: string): boolean => !text.isWellFormed();

/** Long enough for any host name. */
export const maxZoneLength = 255;

/** Returns the reason why this text cannot be the name of a zone, or undefined if it can. */
export function validateZone(zone: string): string | undefined {
  if (zone.length > maxZoneLength) return `must be at most ${maxZoneLength} characters, got ${zone.length}`;
  if (hasLoneSurrogate(zone)) return 'must not contain a lone surrogate';
  // Otherwise, a line ending that was read from a file would make one zone count as two.
  if (escapeControls(zone.trim()) === zone) return undefined;
  return `must not have control characters or surrounding spaces, got "${escapeControls(zone)}"`;
}

import { InvalidValueError } from '../../errors.js';

export type Properties = Record<string, unknown>;
/** Property names and array indexes, from the root of a value. */
export type Path = readonly string[];

/**
 * Like `JSON.stringify`, but rejects what that would silently change. An object with `toJSON`, such as a Date, is read
 * back as another type, so it needs a schema that checks or converts the result.
 */
export function stringify(key: string, input: unknown, allowsToJson: boolean): string {
  let isRoot = true;
  function check(this: Record<string, unknown>, name: string, converted: unknown): unknown {
    const isProperty = !isRoot && !Array.isArray(this);
    const value = allowsToJson ? converted : this[name];
    const problem = value === undefined && isProperty ? undefined : describeUnsupported(value);
    if (problem !== undefined) {
      const where = isRoot ? '' : isProperty ? ` in property "${name}"` : ` at index ${name}`;
      throw new InvalidValueError(key, `JSON cannot represent ${problem}${where}`);
    }
    isRoot = false;
    return converted;
  }
  try {
    return JSON.stringify(input, check);
  } catch (cause) {
    if (cause instanceof InvalidValueError) throw cause;
    throw new InvalidValueError(key, `cannot convert it to JSON: ${String(cause).split('\n')[0]}`, { cause });
  }
}

function describeUnsupported(value: unknown): string | undefined {
  if (value === null || typeof value === 'string' || typeof value === 'boolean') return undefined;
  if (value === undefined) return 'undefined';
  if (typeof value === 'number') return Number.isFinite(value) ? undefined : String(value);
  if (typeof value !== 'object') return `a ${typeof value}`;
  if (typeof Object.getOwnPropertyDescriptor(value, 'toJSON')?.value === 'function') return 'a toJSON method';
  if (Array.isArray(value) || isPlain(value)) return undefined;
  return `an instance of ${value.constructor?.name || 'a class'}`;
}

export function isObject(value: unknown): value is Properties {
  return typeof value === 'object' && value !== null;
}

export function isPlain(value: unknown): value is Properties {
  if (!isObject(value)) return false;
  // A comparison with Object.prototype would fail for objects from another realm, such as Jest's.
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}

export function hasToJson(value: unknown): value is { toJSON(): unknown } {
  return isObject(value) && typeof value['toJSON'] === 'function';
}

/** Ignores inherited properties, because data can have names such as `constructor` and `__proto__`. */
export function own(value: unknown, name: string | number): unknown {
  return isObject(value) && Object.hasOwn(value, name) ? value[name] : undefined;
}

export function valueAt(value: unknown, path: Path): unknown {
  return path.reduce(own, value);
}

/** Assigns a property, even one named `__proto__`. */
export function put(object: object, name: string, value: unknown): void {
  if (name !== '__proto__') (object as Properties)[name] = value;
  else Object.defineProperty(object, name, { value, enumerable: true, writable: true, configurable: true });
}

/** Leaves out the properties that become undefined. */
export function mapProperties(object: object, map: (value: unknown, name: string) => unknown): Properties {
  const mapped = {};
  for (const name of Object.keys(object)) {
    const value = map((object as Properties)[name], name);
    if (value !== undefined) put(mapped, name, value);
  }
  return mapped;
}

/** Whether `text` is the JSON of `value`. This is much faster than {@link isSame}, but depends on the property order. */
export function hasText(value: unknown, text: string): boolean {
  try {
    return JSON.stringify(value) === text;
  } catch {
    // The value has a bigint or a cycle.
    return false;
  }
}

/**
 * Compares two outputs of a schema. As in JSON, an undefined property equals a missing one, and -0 equals 0.
 * A schema can create its methods each time, so all functions are equal.
 */
export function isSame(a: unknown, b: unknown): boolean {
  if (a === b || Object.is(a, b)) return true;
  if (typeof a === 'function') return typeof b === 'function';
  if (!isObject(a) || !isObject(b) || Array.isArray(a) !== Array.isArray(b)) return false;
  if (Array.isArray(a)) return a.length === b['length'] && a.every((element, at) => isSame(element, b[at]));
  if (isPlain(a) ? !isPlain(b) : isPlain(b) || !isSame(contentsOf(a), contentsOf(b))) return false;
  const isShared = (name: string): boolean => isSame(own(a, name), own(b, name));
  return Object.keys(a).every(isShared) && Object.keys(b).every((name) => Object.hasOwn(a, name) || isShared(name));
}

/** The state that an instance, such as a Date or a Set, keeps outside its properties. */
function contentsOf(value: object): unknown {
  if (hasToJson(value)) return value.toJSON();
  return Symbol.iterator in value ? [...(value as Iterable<unknown>)] : undefined;
}

import { InvalidValueError } from '../../errors.js';

/** Property names and array indexes, from the root of a value. */
export type Path = readonly (string | number)[];

/** A place where a schema's output is not the JSON that it got. */
export interface Difference {
  readonly path: Path;
  readonly change: 'convert' | 'fill in' | 'remove';
  readonly input: unknown;
}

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

export function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null;
}

export function isPlain(value: unknown): value is Record<string, unknown> {
  if (!isObject(value)) return false;
  // A comparison with Object.prototype would fail for objects from another realm, such as Jest's.
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}

export function isPairOfArrays(a: unknown, b: unknown): b is unknown[] {
  return Array.isArray(a) && Array.isArray(b) && a.length === b.length;
}

/** Ignores inherited properties, because data can have names such as `constructor` and `__proto__`. */
export function own(value: unknown, name: string | number): unknown {
  return isObject(value) && Object.hasOwn(value, name) ? value[name] : undefined;
}

export function valueAt(value: unknown, path: Path): unknown {
  return path.reduce(own, value);
}

/** Returns a copy of a JSON value that reports each property that someone looks for in its objects. */
export function watchLookups(value: unknown, report: (path: Path) => void, path: Path = []): unknown {
  if (Array.isArray(value)) return value.map((element, at) => watchLookups(element, report, [...path, at]));
  if (!isObject(value)) return value;
  const entries = Object.entries(value).map(([name, each]) => [name, watchLookups(each, report, [...path, name])]);
  const trap =
    <Result>(lookUp: (target: object, name: PropertyKey) => Result) =>
    (target: object, name: PropertyKey): Result => (report([...path, String(name)]), lookUp(target, name));
  return new Proxy(Object.fromEntries(entries), {
    get: trap(Reflect.get),
    has: trap(Reflect.has),
    getOwnPropertyDescriptor: trap(Reflect.getOwnPropertyDescriptor),
  });
}

export function nameOf(path: Path): string {
  return path.length === 0 ? 'the value' : JSON.stringify(path.join('.'));
}

/** Compares a schema's input with the JSON of its output. The order of properties does not matter. */
export function differences(text: string, output: unknown): Difference[] {
  const found: Difference[] = [];
  function compare(input: unknown, result: unknown, path: Path): void {
    if (input === result) return;
    if (isPairOfArrays(input, result)) {
      for (const [at, element] of result.entries()) compare(own(input, at), element, [...path, at]);
    } else if (isPlain(input) && isPlain(result)) {
      for (const name of Object.keys(input))
        if (!Object.hasOwn(result, name)) found.push({ path: [...path, name], change: 'remove', input: input[name] });
      for (const name of Object.keys(result)) compare(own(input, name), result[name], [...path, name]);
    } else if (!hasText(result, JSON.stringify(input))) {
      found.push({ path, change: input === undefined ? 'fill in' : 'convert', input });
    }
  }
  if (!hasText(output, text)) compare(JSON.parse(text), output, []);
  return found;
}

function hasText(value: unknown, text: string): boolean {
  try {
    return JSON.stringify(value) === text;
  } catch {
    // The value has a bigint or a cycle.
    return false;
  }
}

/**
 * Returns a string that is equal for equal outputs of a schema. Returns a unique symbol if that cannot be decided, as for
 * an instance, which may have private fields.
 */
export function fingerprint(output: unknown): string | symbol {
  function print(given: unknown): string {
    const value = isObject(given) && typeof given['toJSON'] === 'function' ? given['toJSON']() : given;
    if (value === undefined) return '';
    if (typeof value === 'bigint') return `${value}n`;
    if (Array.isArray(value)) return `[${value.length}:${value.map(print).join()}]`;
    if (value instanceof Set || value instanceof Map) return `entries${print([...value.entries()])}`;
    if (describeUnsupported(value) !== undefined) throw new TypeError('not comparable');
    if (!isObject(value)) return JSON.stringify(value);
    const names = Object.keys(value).filter((name) => value[name] !== undefined);
    const properties = names.sort().map((name) => `${JSON.stringify(name)}:${print(value[name])}`);
    return `{${properties.join()}}`;
  }
  try {
    return print(output);
  } catch {
    return Symbol();
  }
}

import { isCollection, isError, isInstance } from '../util/realms.js';
import { bytesOf, isBinary, isObject, prototypeOf } from './objects.js';

/**
 * Whether two values hold the same data. Unlike `findDifference`, it ignores the order of properties, their attributes
 * and which references are shared. The order of a `Map` or `Set` counts.
 */
export function deepEqual(left: unknown, right: unknown): boolean {
  const pending: [unknown, unknown][] = [[left, right]];
  // A pair that has been visited is assumed to be equal, which ends the walk at a cycle.
  const visited = new Map<object, Set<object>>();
  for (const [a, b] of pending) {
    if (Object.is(a, b)) continue;
    if (!isObject(a) || !isObject(b) || prototypeOf(a) !== prototypeOf(b)) return false;
    const partners = visited.get(a) ?? new Set();
    if (partners.has(b)) continue;
    visited.set(a, partners.add(b));
    if (isBinary(a)) {
      const [bytes, other] = [bytesOf(a), bytesOf(b as typeof a)];
      if (bytes.length !== other.length || bytes.some((byte, i) => byte !== other[i])) return false;
      continue;
    }
    const keys = Object.keys(a);
    if (keys.length !== Object.keys(b).length || !keys.every((key) => Object.hasOwn(b, key))) return false;
    for (const key of keys) pending.push([Reflect.get(a, key), Reflect.get(b, key)]);
    pending.push([contentOf(a), contentOf(b)]);
  }
  return true;
}

/** Returns what a built-in object holds outside of its enumerable properties. */
function contentOf(value: object): unknown {
  if (Array.isArray(value)) return value.length;
  if (isCollection(value)) return [...value];
  if (isInstance(value, Date)) return value.getTime();
  return isInstance(value, RegExp) || isError(value) ? value.toString() : undefined;
}

import { MAX_RECURSION } from '../../serializer/limits.js';
import { isPlainPrimitive } from '../../serializer/marks.js';
import { isObject, ownKeys } from '../../serializer/objects.js';

/** An object with more keys is copied as a hash table. V8 would otherwise create a hidden class for each key, at twice the cost. */
const MAX_RECORD_KEYS = 64;

/**
 * Copies a state whose encoding is its plain JSON, as most are. That is faster than the codec's checks, and the next command need not
 * parse the text. Returns undefined for any other state, so the format and its errors are defined only in `Marker`.
 */
export function copyPlainState(value: unknown, seen: Set<object> = new Set(), depth: number = 0): unknown {
  if (!isObject(value)) return isPlainPrimitive(value) ? value : undefined;
  if (depth >= MAX_RECURSION || seen.size === seen.add(value).size || !Object.isExtensible(value)) return undefined;
  const isArray = Array.isArray(value);
  if (Object.getPrototypeOf(value) !== (isArray ? Array.prototype : Object.prototype)) return undefined;
  const keys = isArray ? undefined : ownKeys(value);
  const { length } = keys ?? (value as unknown[]);
  // An array's length is a property too.
  if (isArray && (Reflect.ownKeys(value).length !== length + 1 || !descriptorOf(value, 'length')!.writable))
    return undefined;
  const isDictionary = !isArray && length > MAX_RECORD_KEYS;
  // Spreading keeps `__proto__` as an own property, so the assignment below sets that and not the prototype.
  const copy = (isDictionary ? Object.create(null) : isArray ? [...value] : { ...value }) as Record<
    PropertyKey,
    unknown
  >;
  for (let at = 0; at < length; at++) {
    const key = keys === undefined ? at : keys[at]!;
    const property = descriptorOf(value, key);
    if (typeof key === 'symbol' || !(property?.writable && property.enumerable && property.configurable))
      return undefined;
    if (!isDictionary && isPlainPrimitive(property.value)) continue;
    if ((copy[key] = copyPlainState(property.value, seen, depth + 1)) === undefined) return undefined;
  }
  return isDictionary ? Object.setPrototypeOf(copy, Object.prototype) : copy;
}

const descriptorOf = Object.getOwnPropertyDescriptor;

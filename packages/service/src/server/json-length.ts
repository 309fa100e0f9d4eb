/**
 * Returns a lower bound on the length of a value's JSON. It visits a shared object once, so its cost depends on the size of the value
 * in memory, and not on the size of the JSON. A table has no circular or deeply nested row.
 */
export function minJsonLength(value: unknown, known: Map<object, number> = new Map()): number {
  if (typeof value === 'string') return value.length + 2;
  if (typeof value === 'number' || typeof value === 'boolean' || typeof value === 'bigint') return String(value).length;
  if (typeof value !== 'object' || value === null) return 0;
  if (value instanceof Uint8Array) return value.length;
  if (value instanceof Date) return 'null'.length;
  // Its fields may not appear in its JSON.
  if (typeof (value as { toJSON?: unknown }).toJSON === 'function') return 0;
  let length = known.get(value);
  if (length !== undefined) return length;
  length = 1;
  if (Array.isArray(value) || value instanceof Set || value instanceof Map)
    for (const each of value as Iterable<unknown>) length += minJsonLength(each, known) + 1;
  else
    for (const [key, each] of Object.entries(value))
      if (each !== undefined) length += key.length + minJsonLength(each, known) + '"":,'.length;
  known.set(value, length);
  return length;
}

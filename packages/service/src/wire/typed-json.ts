/** For display. A `Map` or `Set` becomes an array, bytes become base64, and a bigint or a non-finite number becomes a string. */
export function toPlainJson(value: unknown): string {
  return JSON.stringify(value, function (this: Record<string, unknown>, key: string, each: unknown) {
    return plainOf(this[key], each);
  });
}

/** `json` is the result of `toJSON`, which a `Buffer` has. */
function plainOf(original: unknown, json: unknown): unknown {
  if (original instanceof Uint8Array) return original.toBase64();
  if (json instanceof Map || json instanceof Set) return [...json];
  return typeof json === 'bigint' || (typeof json === 'number' && !Number.isFinite(json)) ? String(json) : json;
}

/**
 * Like {@link toPlainJson}, but if JSON cannot hold some values, adds the field `$types`, which maps the JSON Pointer (RFC 6901)
 * of each to its type. `raft-client call` restores them from that. Returns undefined if the pointers alone exceed `maxLength`: each
 * repeats the keys above its value, so they can be far longer than the rest.
 */
export function toTypedJson(envelope: object): string;
export function toTypedJson(envelope: object, maxLength: number): string | undefined;
export function toTypedJson(envelope: object, maxLength = Infinity): string | undefined {
  const types: [pointer: string, type: string][] = [];
  let length = 0;
  /** Without an outer `$types`, `raft-client call` would take the application's field for a misplaced one. */
  let hasOwnField = false;
  /** The objects that are being printed, from the outermost one. */
  const holders: { readonly object: unknown; readonly pointer: string }[] = [];
  const text = JSON.stringify(envelope, function (this: Record<string, unknown>, key: string, each: unknown) {
    while (holders.length > 0 && holders.at(-1)!.object !== this) holders.pop();
    const original = this[key];
    hasOwnField ||= key === '$types' && !('$types' in envelope);
    const type = original === undefined && !(key in this) ? 'hole' : typeOf(original);
    const plain = type === 'Temporal.Duration' ? exactDuration(original as Duration) : plainOf(original, each);
    const isHolder = typeof plain === 'object' && plain !== null;
    if (type === undefined && !isHolder) return plain;
    const pointer = holders.length === 0 ? '' : `${holders.at(-1)!.pointer}/${escapeStep(key)}`;
    if (isHolder) holders.push({ object: plain, pointer });
    if (type !== undefined && (length += pointer.length) <= maxLength) types.push([pointer, type]);
    return plain;
  });
  if (length > maxLength) return undefined;
  return types.length === 0 && !hasOwnField
    ? text
    : `${text.slice(0, -1)},"$types":${JSON.stringify(Object.fromEntries(types))}}`;
}

type Duration = Readonly<Record<string, number>> & { toJSON(): string };

/** The text of a duration carries units below a second over, so that 1,500 ms would come back as 1 s and 500 ms. */
function exactDuration(duration: Duration): unknown {
  const small = ['milliseconds', 'microseconds', 'nanoseconds'];
  if (small.every((unit) => Math.abs(duration[unit]!) < 1000)) return duration.toJSON();
  const units = ['years', 'months', 'weeks', 'days', 'hours', 'minutes', 'seconds', ...small];
  return Object.fromEntries(units.filter((unit) => duration[unit] !== 0).map((unit) => [unit, duration[unit]]));
}

const escapeStep = (key: string): string => key.replaceAll('~', '~0').replaceAll('/', '~1');

/** Returns undefined for a value that JSON holds exactly. With a custom codec, the type can be any class. */
function typeOf(value: unknown): string | undefined {
  if (value === null || typeof value === 'string' || typeof value === 'boolean') return undefined;
  if (typeof value === 'number' && Number.isFinite(value) && !Object.is(value, -0)) return undefined;
  if (typeof value !== 'object') return typeof value;
  const prototype = Object.getPrototypeOf(value) as object | null;
  if (prototype === Object.prototype || prototype === Array.prototype) return undefined;
  const tag: unknown = Reflect.get(value, Symbol.toStringTag);
  if (typeof tag === 'string' && tag.startsWith('Temporal.')) return tag;
  return prototype === null ? 'null-prototype' : prototype.constructor.name;
}

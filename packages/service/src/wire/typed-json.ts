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
 * of each to its type. `raft-client call` restores them from that.
 */
export function toTypedJson(envelope: object): string {
  const types: Record<string, string> = {};
  /** The objects that are being printed, from the outermost one, and the key of each in the one before. */
  const [holders, keys]: [unknown[], string[]] = [[], []];
  const text = JSON.stringify(envelope, function (this: Record<string, unknown>, key: string, each: unknown) {
    while (holders.length > 0 && holders.at(-1) !== this) {
      holders.pop();
      keys.pop();
    }
    const original = this[key];
    const type = original === undefined && !(key in this) ? 'hole' : typeOf(original);
    if (type !== undefined) types[[...keys, key].map(escapeStep).join('/')] = type;
    const plain = plainOf(original, each);
    if (typeof plain === 'object' && plain !== null) {
      holders.push(plain);
      keys.push(key);
    }
    return plain;
  });
  return Object.keys(types).length === 0 ? text : `${text.slice(0, -1)},"$types":${JSON.stringify(types)}}`;
}

const escapeStep = (key: string): string => key.replaceAll('~', '~0').replaceAll('/', '~1');

/** Returns undefined for a value that JSON holds exactly. With a custom codec, the type can be any class. */
function typeOf(value: unknown): string | undefined {
  if (value === null || typeof value === 'string' || typeof value === 'boolean') return undefined;
  if (typeof value === 'number' && Number.isFinite(value) && !Object.is(value, -0)) return undefined;
  if (typeof value !== 'object') return typeof value;
  const prototype = Object.getPrototypeOf(value) as object | null;
  if (prototype === Object.prototype || prototype === Array.prototype) return undefined;
  return prototype === null ? 'null-prototype' : prototype.constructor.name;
}

import { compileFunction } from 'node:vm';

// Copies and compares object graphs without knowing their fields, so that a new field of the core cannot be overlooked.

type Fields = Record<string, unknown>;

/** Entries, configurations and frozen objects never change, so copies share them. */
const isImmutable = (value: object): boolean => 'data' in value || 'voters' in value || Object.isFrozen(value);

/** A mutable object must be reachable by only one path. */
export function copy<T>(value: T): T {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(copy) as T;
  if (value instanceof Map) return new Map(value.size === 0 ? undefined : copy([...value])) as T;
  if (value instanceof Set) return new Set(value) as T;
  const prototype = Object.getPrototypeOf(value) as object;
  if (prototype !== Object.prototype) return new (copiers.get(prototype) ?? compileCopier(value))(value) as T;
  if (isImmutable(value)) return value;
  const result = { ...value } as Fields;
  for (const name in result) if (typeof result[name] === 'object') result[name] = copy(result[name]);
  return result as T;
}

type Copier = new (original: object) => object;
const copiers = new WeakMap<object, Copier>();

/** All instances of a class have the same fields. A constructor that names them is much faster than a loop. */
function compileCopier(instance: object): Copier {
  const body = Object.keys(instance).map((name) => `this.${name} = copy(original.${name});`);
  const copier = compileFunction(`return function (original) { ${body.join(' ')} };`, ['copy'])(copy) as Copier;
  const prototype = Object.getPrototypeOf(instance) as object;
  copiers.set(prototype, Object.assign(copier, { prototype }));
  return copier;
}

/** Returns the value of `key`, and creates it if it is missing. */
export function cached<K, V>(
  map: { get(key: K): V | undefined; set(key: K, value: V): unknown },
  key: K,
  create: () => V,
): V {
  let value = map.get(key);
  if (value === undefined) map.set(key, (value = create()));
  return value;
}

/** A 64-bit hash of a sequence of integers. */
export class Hash {
  high = 17;
  low = 91;

  add(integer: number): void {
    const high = Math.imul(this.high ^ integer, 0x9e3779b1);
    const low = Math.imul((this.low + integer) | 0, 0x85ebca6b);
    this.high = high ^ (high >>> 15);
    this.low = low ^ (low >>> 13);
  }
}

const ids = new Map<unknown, number>();
const immutableIds = new WeakMap<object, number>();
export const idOf = (primitive: unknown): number => ids.get(primitive) ?? cached(ids, primitive, () => ids.size);
const bytesAsText = (_: string, value: unknown): unknown =>
  value instanceof Uint8Array ? Buffer.from(value).toString('latin1') : value;

/** Equal values have the same fingerprint. */
export function fingerprint(value: object): string {
  const hash = new Hash();
  addValue(hash, value);
  return `${hash.high} ${hash.low}`;
}

const [OPEN, CLOSE] = [-1, -2];

function addValue(hash: Hash, value: unknown): void {
  if (typeof value !== 'object' || value === null) return hash.add(idOf(value));
  hash.add(OPEN);
  if (Array.isArray(value)) for (const item of value) addValue(hash, item);
  else if (value instanceof Map || value instanceof Set) for (const item of value) addValue(hash, item);
  else if (isImmutable(value)) hash.add(immutableIds.get(value) ?? identify(value));
  else for (const name in value) addValue(hash, (value as Fields)[name]);
  hash.add(CLOSE);
}

const identify = (value: object): number => cached(immutableIds, value, () => idOf(JSON.stringify(value, bytesAsText)));

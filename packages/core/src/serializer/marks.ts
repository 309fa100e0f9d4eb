import { InvalidArgumentError } from '../errors.js';
import { lockOf, overlapping } from './objects.js';
import type { Lock } from './objects.js';
import { formatPath, formatValue } from './paths.js';
import type { Path } from './paths.js';

/** Prefix of a string that encodes a non-JSON value. An ordinary string that starts with it is escaped by doubling it. */
export const MARK: string = '\0';
/** Prefix of a document that contains marks. A document without a prefix is plain JSON, and its strings are literal. */
export const MARKED: string = '\0';
/**
 * Prefix of a document with marks that only `structuredCodec` writes. A node that does not support these marks fails to
 * parse the document instead of misreading it.
 */
export const STRUCTURED: string = '\x01';

/** A tagged value is encoded as an array: {@link MARK} plus the tag, followed by the contents. */
export type Tag = Lock | 'without prototype' | 'Map' | 'Set' | 'Date' | 'bytes';
export const HOLE: string = `${MARK}hole`;
export const BIGINT: string = `${MARK}bigint:`;

/** Each array hole is encoded explicitly, so more than this many would exceed V8's maximum string length. */
const MAX_HOLES = 42_000_000;
/** Bytes that are passed to `String.fromCharCode` in one call. */
const BYTES_PER_CALL = 8192;

export function word(value: unknown): string {
  return MARK + (Object.is(value, -0) ? '-0' : String(value));
}

/**
 * What encoding has to preserve. `call`: a tree of plain data. `initial`: also shared references, holes, undefined and
 * non-finite numbers. `state`: everything that a command can observe.
 *
 * Only the state is checked that strictly, because only there does one replica keep the original while another gets the
 * decoded copy. All replicas decode commands and the initial state, so all of them lose the same details.
 */
export type Extent = 'call' | 'initial' | 'state';

/** Called before a value is encoded, with its cost in characters. It can throw to end an encoding that takes too long. */
export type Meter = (characters: number) => void;

/** Listing the keys of an array cannot be interrupted, and costs as much as this many characters per element. */
const CHARACTERS_PER_ELEMENT = 30;

function costOf(value: unknown): number {
  if (typeof value === 'string') return value.length;
  if (value instanceof Uint8Array) return 3 * value.length;
  return Array.isArray(value) ? CHARACTERS_PER_ELEMENT * value.length : 0;
}

/** Replaces values that `JSON.stringify` would lose or change with marks. Copies only objects that need a mark. */
export class Marker {
  readonly #what: string;
  readonly #extent: Extent;
  readonly #allowsStructured: boolean;
  /** The objects visited so far and their numbers. For a `call`, only the ancestors of the current value. */
  readonly #seen = new Map<object, number>();
  readonly #byteArrays: { readonly bytes: Uint8Array; readonly path: Path }[] = [];
  readonly #meter: Meter | undefined;
  #isStructured = false;

  constructor(what: string, extent: Extent, allowsStructured: boolean, meter?: Meter) {
    this.#meter = meter;
    this.#what = what;
    this.#extent = extent;
    this.#allowsStructured = allowsStructured;
  }

  /** Throws {@link InvalidArgumentError}, with the path, for a value that cannot be preserved. */
  stringify(value: unknown): string {
    const marked = this.#mark(value, undefined);
    for (const [first, second] of overlapping(this.#byteArrays)) {
      throw this.#unsupported(second.path, `a view of the same memory as ${formatPath(this.#what, first.path)}`);
    }
    if (marked === value) return JSON.stringify(value);
    return (this.#isStructured ? STRUCTURED : MARKED) + JSON.stringify(marked);
  }

  #mark(value: unknown, path: Path): unknown {
    this.#meter?.(costOf(value));
    switch (typeof value) {
      case 'string':
        return value.startsWith(MARK) ? MARK + value : value;
      case 'boolean':
        return value;
      case 'number':
        if (Object.is(value, -0)) return word(value);
        return Number.isFinite(value) ? value : this.#markWord(value, path);
      case 'undefined':
        return this.#markWord(value, path);
      case 'bigint':
        this.#needStructured(path, 'a bigint');
        return `${BIGINT}${value}`;
      case 'object':
        return value === null ? null : this.#markObject(value, path);
      default:
        throw this.#unsupported(path, `a ${typeof value}`);
    }
  }

  #markWord(value: unknown, path: Path): string {
    if (this.#extent === 'call') throw this.#unsupported(path, String(value));
    return word(value);
  }

  #markObject(value: object, path: Path): unknown {
    const number = this.#seen.get(value);
    if (number !== undefined) {
      if (this.#extent === 'call') throw this.#unsupported(path, 'an object that contains itself');
      return `${MARK}#${number}`;
    }
    this.#seen.set(value, this.#seen.size);
    const lock = this.#extent === 'state' ? lockOf(value) : undefined;
    const prototype: unknown = Object.getPrototypeOf(value);
    let marked: unknown;
    if (Array.isArray(value)) marked = this.#markElements(value, lock, path);
    else if (prototype === Object.prototype) marked = this.#markProperties(value, lock, path);
    else if (prototype === null) marked = tagged('without prototype', this.#markProperties(value, lock, path));
    else marked = this.#markInstance(value, prototype, path);
    if (this.#extent === 'call') this.#seen.delete(value);
    if (lock === undefined) return marked;
    if (lock !== 'frozen') this.#needStructured(path, `a ${lock} object`);
    return tagged(lock, marked);
  }

  #markElements(value: readonly unknown[], lock: Lock | undefined, path: Path): unknown {
    const keys = Reflect.ownKeys(value).length;
    if (value.length - keys > MAX_HOLES) throw this.#unsupported(path, 'an array with too many holes');
    if (this.#extent === 'state') {
      if (Object.getPrototypeOf(value) !== Array.prototype) throw this.#unsupported(path, formatValue(value));
      if (lock !== 'frozen' && Reflect.getOwnPropertyDescriptor(value, 'length')?.writable !== true)
        throw this.#unsupported(path, 'an array with a read-only length');
    }
    let marked = value;
    let present = 0;
    for (let i = 0; i < value.length; i++) {
      const at = { parent: path, step: String(i) };
      if (i in value) {
        present++;
        if (this.#extent === 'state') this.#checkAttributes(Reflect.getOwnPropertyDescriptor(value, i), lock, at);
      }
      const element = i in value || this.#extent === 'call' ? this.#mark(value[i], at) : HOLE;
      if (element === value[i]) continue;
      if (marked === value) marked = [...value];
      (marked as unknown[])[i] = element;
    }
    // The length is a property too.
    if (keys > present + 1) throw this.#unsupported(path, 'an array with other properties');
    return marked;
  }

  #markProperties(value: object, lock: Lock | undefined, path: Path): unknown {
    let marked = value as Record<string, unknown>;
    for (const key of Reflect.ownKeys(value)) {
      const descriptor = Reflect.getOwnPropertyDescriptor(value, key);
      if (typeof key === 'symbol' || descriptor?.enumerable !== true)
        throw this.#unsupported(path, 'an object with a hidden property');
      const at = { parent: path, step: key };
      if (this.#extent !== 'call') this.#checkAttributes(descriptor, lock, at);
      const property = (value as Record<string, unknown>)[key];
      if (this.#extent === 'call' && property === undefined) continue;
      const one = this.#mark(property, at);
      if (one === property) continue;
      // Spreading keeps `__proto__` as an own property, so the assignment below sets that and not the prototype.
      if (marked === value) marked = { ...value };
      marked[key] = one;
    }
    return marked;
  }

  /** Decoding creates ordinary properties and then locks the whole object, so no other attributes survive. */
  #checkAttributes(descriptor: PropertyDescriptor | undefined, lock: Lock | undefined, path: Path): void {
    if (descriptor?.get !== undefined) throw this.#unsupported(path, 'computed by a getter');
    if (this.#extent !== 'state') return;
    if (descriptor?.set !== undefined) throw this.#unsupported(path, 'a setter');
    if (descriptor?.enumerable !== true) throw this.#unsupported(path, 'a non-enumerable property');
    if (lock === 'frozen') return;
    if (descriptor.writable !== true) throw this.#unsupported(path, 'a read-only property');
    if (lock !== 'sealed' && descriptor.configurable !== true)
      throw this.#unsupported(path, 'a non-configurable property');
  }

  #markInstance(value: object, prototype: unknown, path: Path): unknown {
    const kind = formatValue(value);
    if (value instanceof Uint8Array) return this.#markBytes(value, kind, path);
    if (prototype !== Map.prototype && prototype !== Set.prototype && prototype !== Date.prototype)
      throw this.#unsupported(path, kind);
    this.#needStructured(path, kind);
    if (Reflect.ownKeys(value).length > 0) throw this.#unsupported(path, `${kind} with other properties`);
    if (value instanceof Date) return tagged('Date', Number.isNaN(value.getTime()) ? null : value.getTime());
    const isMap = prototype === Map.prototype;
    const marked = tagged(isMap ? 'Map' : 'Set');
    let keyAt = 0;
    for (const [mapKey, element] of (value as Map<unknown, unknown>).entries()) {
      marked.push(this.#mark(mapKey, { parent: path, step: { keyAt: keyAt++ } }));
      if (isMap) marked.push(this.#mark(element, { parent: path, step: { mapKey } }));
    }
    return marked;
  }

  #markBytes(bytes: Uint8Array, kind: string, path: Path): unknown {
    this.#needStructured(path, kind);
    if (this.#extent === 'state') {
      // A Buffer would come back as a Uint8Array, whose `toString` and `slice` behave differently.
      if (Object.getPrototypeOf(bytes) !== Uint8Array.prototype)
        throw this.#unsupported(path, kind, 'convert it with new Uint8Array(bytes)');
      if (!Object.isExtensible(bytes)) throw this.#unsupported(path, 'a non-extensible Uint8Array');
      this.#byteArrays.push({ bytes, path });
    }
    let binary = '';
    for (let at = 0; at < bytes.length; at += BYTES_PER_CALL)
      binary += Reflect.apply(String.fromCharCode, undefined, bytes.subarray(at, at + BYTES_PER_CALL)) as string;
    return tagged('bytes', btoa(binary));
  }

  #needStructured(path: Path, kind: string): void {
    if (!this.#allowsStructured)
      throw this.#unsupported(path, kind, 'pass `codec: structuredCodec()` from @raft/core to defineStateMachine');
    this.#isStructured = true;
  }

  #unsupported(path: Path, kind: string, advice?: string): InvalidArgumentError {
    const [format, types] = this.#allowsStructured
      ? ['structuredCodec', 'plain objects, arrays, primitive values, Map, Set, Date and Uint8Array']
      : ['JSON', 'plain objects, arrays, strings, finite numbers, booleans and null'];
    return new InvalidArgumentError(
      `${formatPath(this.#what, path)} is ${kind}, which ${format} cannot hold: ${advice ?? `use ${types}`}`,
    );
  }
}

function tagged(tag: Tag, ...contents: unknown[]): unknown[] {
  return [MARK + tag, ...contents];
}

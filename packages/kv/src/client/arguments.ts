import { InvalidArgumentError } from '@raft/core';
import { type Bytes, toBytes } from '../bytes.js';
import { checkKeyBytes, checkValueBytes, type KvLimits } from '../limits.js';
import { asciiOrBytes } from './key-request.js';

/** Converts keys and values to bytes and checks their sizes. All methods throw {@link InvalidArgumentError}. */
export class Arguments {
  readonly #limits: KvLimits;

  constructor(limits: KvLimits) {
    this.#limits = limits;
  }

  key(key: Bytes): Uint8Array {
    const bytes = toBytes(key);
    checkKeyBytes(bytes.length, this.#limits);
    return bytes;
  }

  /** Like {@link key}, but may return a string; see {@link asciiOrBytes}. */
  wireKey(key: Bytes): Bytes {
    const checked = asciiOrBytes(key);
    checkKeyBytes(checked.length, this.#limits);
    return checked;
  }

  /** Like {@link value}, but may return a string; see {@link asciiOrBytes}. */
  wireValue(value: Bytes): Bytes {
    const checked = asciiOrBytes(value);
    checkValueBytes(checked.length, this.#limits);
    return checked;
  }

  /** The key at which a listing starts, or an empty one for the beginning. */
  start(key: Bytes): Uint8Array {
    return key.length === 0 ? toBytes(key) : this.key(key);
  }

  value(value: Bytes): Uint8Array {
    const bytes = toBytes(value);
    checkValueBytes(bytes.length, this.#limits);
    return bytes;
  }
}

export function checkBytes(name: string, bytes: unknown): Bytes {
  if (typeof bytes === 'string' || ArrayBuffer.isView(bytes)) return bytes as Bytes;
  throw new InvalidArgumentError(`invalid ${name}: must be a string or a Uint8Array`);
}

/** Checks a key that must not be empty, such as the name of a lock. */
export function checkName(name: string, bytes: unknown): Bytes {
  const checked = checkBytes(name, bytes);
  if (checked.length === 0) throw new InvalidArgumentError(`invalid ${name}: must not be empty`);
  return checked;
}

export function checkInteger(name: string, value: unknown, min: number): number {
  if (Number.isSafeInteger(value) && (value as number) >= min) return value as number;
  throw new InvalidArgumentError(`invalid ${name} ${String(value)}: must be an integer of at least ${min}`);
}

export function checkList<Item>(name: string, list: readonly Item[]): readonly Item[] {
  if (!Array.isArray(list)) throw new InvalidArgumentError(`invalid ${name}: must be an array`);
  return list as readonly Item[];
}

/** For a field whose absence removes a safeguard. Undefined usually comes from a failed lookup, as in `found?.revision`. */
export function rejectUndefined(fields: object, name: string): void {
  if (name in fields && (fields as Record<string, unknown>)[name] === undefined) {
    throw new InvalidArgumentError(`invalid ${name}: must not be undefined; omit it to write without one`);
  }
}

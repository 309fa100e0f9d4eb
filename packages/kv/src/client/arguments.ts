import { InvalidArgumentError } from '@raft/core';
import { checkList, checkObject, wrongType } from '@raft/core/internal';
import { type Bytes, checkBytes, checkValue, toBytes } from '../bytes.js';
import { checkKeyBytes, checkValueBytes, type KvLimits, maxListItems } from '../limits.js';
import type { KvSelection } from '../types.js';
import { changesRead } from '../unsafe-options.js';
import { asciiOrBytes } from './key-request.js';

/** Converts keys and values to bytes and checks their types and sizes. All methods throw {@link InvalidArgumentError}. */
export class Arguments {
  readonly #limits: KvLimits;

  constructor(limits: KvLimits) {
    this.#limits = limits;
  }

  key(key: Bytes): Uint8Array {
    const bytes = toBytes(checkBytes('key', key));
    checkKeyBytes(bytes.length, this.#limits);
    return bytes;
  }

  /** Like {@link key}, but may return a string; see {@link asciiOrBytes}. */
  wireKey(key: Bytes): Bytes {
    const checked = asciiOrBytes(checkBytes('key', key));
    checkKeyBytes(checked.length, this.#limits);
    return checked;
  }

  /** Like {@link value}, but may return a string; see {@link asciiOrBytes}. */
  wireValue(value: Bytes): Bytes {
    const checked = asciiOrBytes(checkValue(value));
    checkValueBytes(checked.length, this.#limits);
    return checked;
  }

  /** The key at which a listing starts, or an empty one for the beginning. */
  start(key: Bytes, name: string = 'prefix'): Uint8Array {
    // An empty list of prefixes must not select every key.
    if (Array.isArray(key) && key.length === 0) throw wrongType(name, 'a string or a Uint8Array', key);
    const bytes = toBytes(checkBytes(name, key));
    return bytes.length === 0 ? bytes : this.key(bytes);
  }

  /** The keys that a watch selects. `select` may repeat the watch's `from`. */
  selection(select: object, from: unknown): KvSelection {
    checkObject('selection', select);
    const { key, prefix, ...others } = select as Record<string, unknown>;
    // An item or a change that was read selects its key, and its revision is not meant as a start.
    if ('value' in others || 'type' in others) delete others['revision'];
    if (others['from'] === from) delete others['from'];
    const ignored = Object.keys(others).find((name) => changesRead(name, others[name]));
    if (ignored !== undefined) throw new InvalidArgumentError(`invalid selection: unknown field "${ignored}"`);
    if (key === undefined && prefix !== undefined) return { prefix: this.start(prefix as Bytes) };
    if (key !== undefined && (prefix ?? false) === false) return { key: this.key(key as Bytes) };
    throw new InvalidArgumentError('invalid selection: must have exactly one of key, prefix');
  }

  value(value: Bytes): Uint8Array {
    const bytes = toBytes(checkValue(value));
    checkValueBytes(bytes.length, this.#limits);
    return bytes;
  }
}

/** Checks a key that must not be empty, such as the name of a lock. */
export function checkName(name: string, bytes: unknown): Bytes {
  const checked = checkBytes(name, bytes);
  if (checked.length === 0) throw new InvalidArgumentError(`invalid ${name}: must not be empty`);
  return checked;
}

/** Checks the keys of a `getMany` or a list in a transaction. Holes in a sparse array become undefined. */
export function checkItems<Item>(name: string, list: readonly Item[]): Item[] {
  const { length } = checkList(name, list);
  if (length <= maxListItems) return [...list];
  throw new InvalidArgumentError(`too many items in ${name}: ${length} (the limit is ${maxListItems})`);
}

/** For a field whose absence removes a safeguard. Undefined usually comes from a failed lookup, as in `found?.revision`. */
export function rejectUndefined(fields: object, name: string): void {
  if (name in fields && (fields as Record<string, unknown>)[name] === undefined) {
    throw new InvalidArgumentError(`invalid ${name}: must not be undefined; omit it to write without one`);
  }
}

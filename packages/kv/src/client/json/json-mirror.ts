import type { CallOptions, LogIndex } from '@raft/core';
import { checkType } from '@raft/core/internal';
import { checkBytes, toBinary, toBytes } from '../../bytes.js';
import { InvalidValueError } from '../../errors.js';
import type { KvChange } from '../../types.js';
import type { JsonChange, JsonItem, JsonMirror } from './json-types.js';
import type { MirrorItem } from '../mirrors/mirror-items.js';
import type { KvMirror } from '../mirrors/mirror.js';

/** For an invalid item, resolves with undefined if the application skips it, and rejects otherwise. */
type Decode<Value> = (item: MirrorItem) => Promise<JsonItem<Value> | undefined>;

type Entry<Value> = JsonItem<Value> | InvalidValueError;

/**
 * The decoded contents of a mirror. A schema can be asynchronous, so changes are decoded in `prepare`, which the mirror
 * waits for, and become visible in `apply`, in the same step as its revision.
 */
export class DecodedItems<Value> {
  readonly #decode: Decode<Value>;
  readonly #warn: (error: unknown) => void;
  readonly #prefix: string;
  /** By the key object of the change, because several changes to one key can be pending. */
  readonly #prepared = new WeakMap<Uint8Array, Entry<Value>>();
  /** By the whole key as a binary string. */
  readonly #items = new Map<string, Entry<Value>>();

  constructor(decode: Decode<Value>, warn: (error: unknown) => void, prefix: string) {
    this.#decode = decode;
    this.#warn = warn;
    this.#prefix = prefix;
  }

  async prepare(change: KvChange): Promise<void> {
    if (change.type === 'delete') return;
    const { key, value, revision } = change;
    const item = await this.#decode({ key, value, revision }).catch((error: InvalidValueError) => error);
    if (item instanceof InvalidValueError) this.#warn(item);
    if (item !== undefined) this.#prepared.set(key, item);
  }

  /** Returns the changes to the decoded contents. A skipped value removes its key, as a new mirror would omit it. */
  apply(changes: Iterable<Pick<KvChange, 'key' | 'revision'>>): JsonChange<Value>[] {
    const applied: JsonChange<Value>[] = [];
    for (const { key, revision } of changes) {
      const name = toBinary(key);
      const [old, item] = [this.#items.get(name), this.#prepared.get(key)];
      this.#prepared.delete(key);
      if (item !== undefined) {
        this.#items.set(name, item);
        if (!(item instanceof InvalidValueError)) applied.push({ type: 'put', ...item });
      } else if (old !== undefined) {
        this.#items.delete(name);
        const relative = old instanceof InvalidValueError ? old.key.slice(this.#prefix.length) : old.key;
        applied.push({ type: 'delete', key: relative, revision });
      }
    }
    return applied;
  }

  /** Takes the initial contents from a mirror that has just opened. */
  viewOf(mirror: KvMirror): JsonMirror<Value> {
    this.apply(mirror);
    const [items, prefix] = [this.#items, this.#prefix];
    const read = (name: string): JsonItem<Value> | undefined => {
      const item = items.get(name);
      if (item instanceof InvalidValueError) throw item;
      return item;
    };
    return {
      get revision(): LogIndex {
        return mirror.revision;
      },
      get size(): number {
        return items.size;
      },
      signal: mirror.signal,
      get(key: string): JsonItem<Value> | undefined {
        checkType('key', key, 'string');
        return read(toBinary(toBytes(checkBytes('key', prefix + key))));
      },
      waitFor: (revision: LogIndex, options?: CallOptions) => mirror.waitFor(revision, options),
      close: () => mirror.close(),
      [Symbol.iterator]: () =>
        [...items.keys()]
          .sort()
          .map((name) => read(name)!)
          .values(),
    };
  }
}

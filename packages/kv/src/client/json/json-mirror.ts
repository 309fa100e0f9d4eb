import type { CallOptions, LogIndex } from '@raft/core';
import { checkType } from '@raft/core/internal';
import { checkBytes, toBinary, toBytes } from '../../bytes.js';
import type { KvChange } from '../../types.js';
import type { JsonChange, JsonItem, JsonMirror } from './json-types.js';
import type { MirrorItem } from '../mirrors/mirror-items.js';
import type { KvMirror } from '../mirrors/mirror.js';

/** Reports an invalid item and resolves with undefined. */
type Decode<Value> = (item: MirrorItem) => Promise<JsonItem<Value> | undefined>;

/**
 * The decoded contents of a mirror. A schema can be asynchronous, so changes are decoded in `prepare`, which the mirror
 * waits for, and become visible in `apply`, in the same step as its revision.
 */
export class DecodedItems<Value> {
  readonly #decode: Decode<Value>;
  /** By the key object of the change, because several changes to one key can be pending. */
  readonly #prepared = new WeakMap<Uint8Array, JsonItem<Value>>();
  /** By the whole key as a binary string. */
  readonly #items = new Map<string, JsonItem<Value>>();

  constructor(decode: Decode<Value>) {
    this.#decode = decode;
  }

  async prepare(change: KvChange): Promise<void> {
    if (change.type === 'delete') return;
    const { key, value, revision } = change;
    const item = await this.#decode({ key, value, revision });
    if (item !== undefined) this.#prepared.set(key, item);
  }

  /** Returns the changes to the decoded contents. An invalid value removes its key, as a new mirror would omit it. */
  apply(changes: Iterable<Pick<KvChange, 'key' | 'revision'>>): JsonChange<Value>[] {
    const applied: JsonChange<Value>[] = [];
    for (const { key, revision } of changes) {
      const name = toBinary(key);
      const [old, item] = [this.#items.get(name), this.#prepared.get(key)];
      this.#prepared.delete(key);
      if (item !== undefined) {
        this.#items.set(name, item);
        applied.push({ type: 'put', ...item });
      } else if (old !== undefined) {
        this.#items.delete(name);
        applied.push({ type: 'delete', key: old.key, revision });
      }
    }
    return applied;
  }

  /** Takes the initial contents from a mirror that has just opened. */
  viewOf(mirror: KvMirror, prefix: string): JsonMirror<Value> {
    this.apply(mirror);
    const items = this.#items;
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
        return items.get(toBinary(toBytes(checkBytes('key', prefix + key))));
      },
      waitFor: (revision: LogIndex, options?: CallOptions) => mirror.waitFor(revision, options),
      close: () => mirror.close(),
      [Symbol.iterator]: () =>
        [...items.keys()]
          .sort()
          .map((name) => items.get(name)!)
          .values(),
    };
  }
}

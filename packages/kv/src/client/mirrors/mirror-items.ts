import type { LogIndex } from '@raft/core';
import { toBinary } from '../../bytes.js';
import type { KvChange } from '../../types.js';

/** A key in a mirror. Its bytes are shared with the mirror and must not be modified. */
export interface MirrorItem {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
  readonly revision: LogIndex;
}

/** Items by their key as a binary string. */
export type Items = Map<string, MirrorItem>;

export function applyChange(items: Items, change: KvChange): void {
  const { key, revision } = change;
  if (change.type === 'delete') items.delete(toBinary(key));
  else items.set(toBinary(key), { key, value: change.value, revision });
}

/** The changes that turn `before` into `after`. The real revision of a deletion is unknown, so it gets `revision`. */
export function difference(before: Items, after: Items, revision: LogIndex): KvChange[] {
  const changes: KvChange[] = [];
  for (const [name, item] of after) {
    const old = before.get(name);
    // After a restore from backup, the same revision can have another value.
    const isSame = old?.revision === item.revision && toBinary(old.value) === toBinary(item.value);
    if (!isSame) changes.push({ type: 'put', ...item });
  }
  for (const [name, { key }] of before) if (!after.has(name)) changes.push({ type: 'delete', key, revision });
  return changes;
}

import type { ClassicLevel } from 'classic-level';
import type { Entry, GroupId, Term } from '@raft/core';
import { GroupKeys, groupOf, groupRecords, ownerOf, rootKey, storeKey } from '../format/keys.js';
import type { KeyRange } from '../format/keys.js';
import { checksumOf, encodeEntry, encodeRecord, isIntact, saltOf } from '../format/records.js';
import type { GroupRecord, StoreRecord } from '../format/records.js';

/** The changes that a repair or recovery makes to a group. */
export interface GroupChange {
  readonly id: GroupId;
  /** The new record; undefined to remove the group. */
  readonly record: GroupRecord | undefined;
  /** Keys to delete. */
  readonly erase?: readonly KeyRange[];
  readonly append?: { readonly entry: Entry; readonly previousTerm: Term } | undefined;
}

/** The number of keys deleted per write. */
const keysPerWrite = 1000;

/**
 * Applies group changes to a copy of the database, removes invalid keys and corrupt records, and writes a matching root
 * record. Returns the new write count.
 */
export async function rewrite(
  level: ClassicLevel<Buffer, Buffer>,
  store: StoreRecord,
  writesBefore: number,
  changes: readonly GroupChange[],
): Promise<number> {
  const salt = saltOf(store.databaseId);
  const batch = level.batch();
  const checksums = new Map<GroupId, number>();
  for (const range of changes.flatMap(({ erase }) => erase ?? [])) await deleteKeys(level, range);
  await deleteKeys(level, { gt: rootKey }, (key) => ownerOf(key) === undefined);
  for await (const [key, value] of level.iterator(groupRecords)) {
    if (isIntact(salt, key, value)) checksums.set(groupOf(key), checksumOf(value));
    else batch.del(key);
  }
  for (const { id, record, append } of changes) {
    if (record === undefined) continue;
    const keys = new GroupKeys(id);
    if (append) {
      const key = keys.entry(append.entry.index);
      batch.put(key, encodeEntry(salt, key, append.entry, append.previousTerm));
    }
    const value = encodeRecord(salt, keys.record, record);
    checksums.set(id, checksumOf(value));
    batch.put(keys.record, value);
  }
  const sum = [...checksums.values()].reduce((a, b) => a + b, 0);
  const root = { writes: writesBefore + 1, sum: sum % 2 ** 32 };
  batch.put(rootKey, encodeRecord(salt, rootKey, root)).put(storeKey, encodeRecord(0, storeKey, store));
  await batch.write({ sync: true });
  return root.writes;
}

async function deleteKeys(
  level: ClassicLevel<Buffer, Buffer>,
  range: KeyRange | { readonly gt: Buffer },
  matches: (key: Buffer) => boolean = () => true,
): Promise<void> {
  let keys: Buffer[] = [];
  const flush = (): Promise<void> => level.batch(keys.map((key) => ({ type: 'del', key })));
  for await (const key of level.keys(range)) {
    if (matches(key)) keys.push(key);
    if (keys.length < keysPerWrite) continue;
    await flush();
    keys = [];
  }
  await flush();
}

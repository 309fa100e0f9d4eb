import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import type { ClassicLevel } from 'classic-level';
import type { GroupId, StorageIdentity } from '@raft/core';
import { corrupt } from '../errors.js';
import { groupOf, groupRecords, rootKey, storeKey } from '../format/keys.js';
import { databaseName, superblockName } from '../format/layout.js';
import { checksumOf, decodeRecord, encodeRecord, FORMAT_VERSION, saltOf } from '../format/records.js';
import type { GroupRecord, RootRecord, StoreRecord } from '../format/records.js';
import type { Superblock } from '../format/superblock.js';

/** The records of a database, without entries and chunks. */
export interface DatabaseContent {
  readonly store: StoreRecord;
  readonly root: RootRecord;
  readonly records: Map<GroupId, GroupRecord>;
  /** The checksums of `records`. */
  readonly checksums: Map<GroupId, number>;
}

/** Throws {@link StorageError} `RAFT_STORAGE_CORRUPT` if a database without a superblock has any group's data. */
export async function checkNew(path: string, level: ClassicLevel<Buffer, Buffer>): Promise<void> {
  for await (const key of level.keys({ gt: rootKey, limit: 1 })) {
    throw corrupt(
      `${join(path, superblockName)} is missing, but ${databaseName} is not empty: it has key ${key.toString('hex')}`,
    );
  }
}

/** Writes the first records of a new database. */
export async function createContent(
  level: ClassicLevel<Buffer, Buffer>,
  { clusterId, nodeId }: StorageIdentity,
): Promise<DatabaseContent> {
  const store = { format: FORMAT_VERSION, databaseId: randomUUID(), clusterId, nodeId };
  const root = { writes: 0, sum: 0 };
  const batch = level.batch();
  batch.put(storeKey, encodeRecord(0, storeKey, store));
  batch.put(rootKey, encodeRecord(saltOf(store.databaseId), rootKey, root));
  await batch.write({ sync: true });
  return { store, root, records: new Map(), checksums: new Map() };
}

/**
 * Reads the records and verifies that none is missing or stale, using the superblock's write count and the root
 * record's checksum over all groups. `torn` describes the torn writes that LevelDB dropped and is included in the error
 * message. Throws {@link StorageError} `RAFT_STORAGE_CORRUPT`.
 */
export async function readContent(
  path: string,
  level: ClassicLevel<Buffer, Buffer>,
  superblock: Superblock,
  torn: readonly string[],
): Promise<DatabaseContent> {
  const first = new Map<string, Buffer>();
  for await (const [key, value] of level.iterator({ gte: storeKey, lte: rootKey }))
    first.set(key.toString('hex'), value);
  const store = decodeRecord(0, storeKey, first.get(storeKey.toString('hex'))) as StoreRecord | undefined;
  if (store?.databaseId !== superblock.databaseId)
    throw corrupt(`${path} is corrupt: the database does not match the superblock ${superblockName}`);
  const salt = saltOf(store.databaseId);
  const root = decodeRecord(salt, rootKey, first.get(rootKey.toString('hex'))) as RootRecord | undefined;
  if (root === undefined) throw corrupt(`${path} is corrupt: its root record failed verification`);
  if (root.writes < superblock.writes) {
    const missing = `the last ${superblock.writes - root.writes} of ${superblock.writes} durable writes are missing`;
    throw corrupt([`${path} is corrupt: ${missing}`, ...torn].join('; '));
  }
  const records = new Map<GroupId, GroupRecord>();
  const checksums = new Map<GroupId, number>();
  let sum = 0;
  for await (const [key, value] of level.iterator(groupRecords)) {
    const record = decodeRecord(salt, key, value) as GroupRecord | undefined;
    if (record === undefined)
      throw corrupt(`${path} is corrupt: the record of group ${groupOf(key)} failed verification`);
    records.set(groupOf(key), record);
    checksums.set(groupOf(key), checksumOf(value));
    sum += checksumOf(value);
  }
  if (sum >>> 0 !== root.sum || sum > Number.MAX_SAFE_INTEGER) {
    throw corrupt(`${path} is corrupt: a group record is missing or stale`);
  }
  return { store, root, records, checksums };
}

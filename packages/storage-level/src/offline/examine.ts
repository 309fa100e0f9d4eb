import type { ClassicLevel } from 'classic-level';
import type { GroupId, StorageProblem } from '@raft/core';
import { GroupKeys, groupOf, groupRecords, Kind, ownerOf, rootKey, storeKey } from '../format/keys.js';
import { superblockName } from '../format/layout.js';
import { checksumOf, decodeRecord, saltOf } from '../format/records.js';
import type { GroupRecord, RootRecord, StoreRecord } from '../format/records.js';
import type { Superblock } from '../format/superblock.js';
import { examineGroup, examineRemains, problem } from './examine-group.js';
import type { GroupFindings } from './examine-group.js';

type Level = ClassicLevel<Buffer, Buffer>;

export interface Findings {
  readonly store: StoreRecord | undefined;
  readonly root: RootRecord | undefined;
  readonly groups: ReadonlyMap<GroupId, GroupFindings>;
  /** Groups that cannot be restored: their record is lost, and their log does not begin with entry 1. */
  readonly lostGroups: readonly GroupId[];
  readonly problems: readonly StorageProblem[];
  /** The problems that cannot be attributed to a single group. They are in `problems` too. */
  readonly rootProblems: readonly StorageProblem[];
}

/** Verifies every record of a database. */
export async function examine(level: Level, superblock: Superblock | undefined): Promise<Findings> {
  const problems: StorageProblem[] = [];
  const rootProblems: StorageProblem[] = [];
  const add = (message: string): void => {
    const found = problem('corrupt', message);
    problems.push(found);
    rootProblems.push(found);
  };
  const store = (await read(level, 0, storeKey)) as StoreRecord | undefined;
  if (store === undefined) add('the record that identifies the database owner is missing or corrupt');
  if (store && superblock && store.databaseId !== superblock.databaseId)
    add(`the database does not match the superblock ${superblockName}`);
  const databaseId = store?.databaseId ?? superblock?.databaseId;
  if (databaseId === undefined)
    return { store, root: undefined, groups: new Map(), lostGroups: [], problems, rootProblems };
  const salt = saltOf(databaseId);
  const root = (await read(level, salt, rootKey)) as RootRecord | undefined;
  if (root === undefined) add('the root record is missing or corrupt');
  else if (superblock && root.writes < superblock.writes) {
    add(`the last ${superblock.writes - root.writes} of ${superblock.writes} durable writes are missing`);
  }
  const groups = new Map<GroupId, GroupFindings>();
  const lost = new Set<GroupId>();
  let sum = 0;
  for await (const [key, value] of level.iterator(groupRecords)) {
    const record = decodeRecord(salt, key, value) as GroupRecord | undefined;
    if (record === undefined) lost.add(groupOf(key));
    else groups.set(groupOf(key), await examineGroup(level, salt, groupOf(key), record, problems));
    sum += value.length < 4 ? 0 : checksumOf(value);
  }
  if (root && sum % 2 ** 32 !== root.sum) add('a group record is missing or stale');
  for await (const id of ownersOf(level)) if (!groups.has(id)) lost.add(id);
  const lostGroups: GroupId[] = [];
  for (const id of lost) {
    // If only the key was corrupted, the group may also have an intact record.
    if (groups.has(id)) {
      add(`group ${id} has a second, corrupt record`);
      continue;
    }
    const found = await examineRemains(level, salt, id, problems);
    if (found) groups.set(id, found);
    else lostGroups.push(id);
  }
  // The database sorts groups by the length of their ids first.
  const sorted = new Map([...groups].toSorted(([a], [b]) => (a < b ? -1 : 1)));
  return { store, root, groups: sorted, lostGroups, problems, rootProblems };
}

/** Groups that have entries or chunks. */
async function* ownersOf(level: Level): AsyncGenerator<GroupId> {
  for (let gt: Buffer = Buffer.from([Kind.entry]); ;) {
    const [key] = await level.keys({ gt, limit: 1 }).all();
    if (key === undefined) return;
    const id = ownerOf(key);
    gt = key;
    if (id === undefined) continue;
    yield id;
    gt = new GroupKeys(id).all.find(({ lte }) => lte[0] === key[0])!.lte;
  }
}

/** Reads one record with an iterator, because `get` relies on table filters, which may be corrupt. */
async function read(level: Level, salt: number, key: Buffer): Promise<unknown> {
  for await (const value of level.values({ gte: key, lte: key })) return decodeRecord(salt, key, value);
  return undefined;
}

import type { ClassicLevel } from 'classic-level';
import type { GroupId, StorageRecord } from '@raft/core';
import { entryNote } from '@raft/storage-common/internal';
import { GroupKeys, Kind, ownerOf, rootKey, storeKey } from '../format/keys.js';
import { databaseName } from '../format/layout.js';
import { decodeChunk, decodeEntry, decodeRecord, saltOf } from '../format/records.js';
import type { GroupRecord, RootRecord, StoreRecord } from '../format/records.js';

/** Yields all records of a database in key order. If `groupId` is given, records of other groups are skipped. */
export async function* databaseRecords(
  level: ClassicLevel<Buffer, Buffer>,
  databaseId: string | undefined,
  groupId: GroupId | undefined,
): AsyncIterable<StorageRecord> {
  const salt = databaseId === undefined ? 0 : saltOf(databaseId);
  let number = 0;
  for await (const [key, value] of level.iterator()) {
    const place = { file: databaseName, offset: number++, size: key.length + value.length };
    if (groupId !== undefined && (ownerOf(key) ?? groupId) !== groupId) continue;
    for (const each of describe(salt, key, value)) yield { ...place, ...each };
  }
}

type Description = Omit<StorageRecord, 'file' | 'offset' | 'size'>;

function describe(salt: number, key: Buffer, value: Buffer): Description[] {
  const state = (intact: unknown): 'intact' | 'damaged' => (intact === undefined ? 'damaged' : 'intact');
  if (key.equals(storeKey)) {
    const store = decodeRecord(0, key, value) as StoreRecord | undefined;
    return [{ kind: 'store', state: state(store), note: store && `cluster ${store.clusterId}, node ${store.nodeId}` }];
  }
  if (key.equals(rootKey)) {
    const root = decodeRecord(salt, key, value) as RootRecord | undefined;
    return [{ kind: 'store', state: state(root), note: root && `root after ${root.writes} writes` }];
  }
  const id = ownerOf(key);
  if (id === undefined) return [{ kind: 'unknown', state: 'damaged', note: `key ${key.toString('hex')}` }];
  if (key[0] === Kind.group) return describeGroup(id, decodeRecord(salt, key, value) as GroupRecord | undefined);
  const keys = new GroupKeys(id);
  const note = `group ${id}`;
  if (key[0] === Kind.entry) {
    const index = keys.indexOf(key);
    const entry = decodeEntry(salt, key, index, value)?.entry;
    const details = entry && entryNote(entry);
    const fullNote = details === undefined ? note : `${note}, ${details}`;
    return [{ kind: 'entry', state: state(entry), index, term: entry?.term, type: entry?.type, note: fullNote }];
  }
  const { snapshot, number } = keys.chunkOf(key);
  const chunk = `${note}, snapshot ${snapshot}, chunk ${number}`;
  return [{ kind: 'chunk', state: state(decodeChunk(salt, key, value)), note: chunk }];
}

function describeGroup(id: GroupId, record: GroupRecord | undefined): Description[] {
  if (record === undefined) return [{ kind: 'hardState', state: 'damaged', note: `group ${id}` }];
  const { hardState, base, last, snapshot, storeId } = record;
  const vote = hardState.votedFor === undefined ? 'no vote' : `vote for ${hardState.votedFor}`;
  const note = `group ${id}, store ${storeId}, ${vote}, commit index ${hardState.commitIndex}, entries ${base.index + 1} to ${last.index}`;
  const found: Description[] = [{ kind: 'hardState', state: 'intact', term: hardState.term, note }];
  if (!snapshot) return found;
  const { meta, bytes } = snapshot;
  const what = `group ${id}, ${bytes} bytes, voters ${meta.configuration.voters.join(', ')}`;
  return [...found, { kind: 'snapshot', state: 'intact', index: meta.index, term: meta.term, note: what }];
}

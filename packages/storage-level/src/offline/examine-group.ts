import type { ClassicLevel } from 'classic-level';
import type { GroupId, LogIndex, StorageProblem, Term } from '@raft/core';
import { checkConsistency } from '@raft/storage-common/internal';
import { GroupKeys, lastSnapshot } from '../format/keys.js';
import { databaseName } from '../format/layout.js';
import { decodeChunk, decodeEntry } from '../format/records.js';
import type { GroupRecord } from '../format/records.js';

type Level = ClassicLevel<Buffer, Buffer>;

export interface GroupFindings {
  readonly id: GroupId;
  /** If `isRecordLost` is set, this is reconstructed from the entries, which must start at index 1. */
  readonly record: GroupRecord;
  readonly isRecordLost: boolean;
  /** The last entry before the first corruption. */
  readonly lastIntact: { readonly index: LogIndex; readonly term: Term };
  /** The highest index and the highest term that any record contains. */
  readonly highest: { readonly index: LogIndex; readonly term: Term };
  readonly isSnapshotIntact: boolean;
}

export function problem(
  kind: StorageProblem['kind'],
  message: string,
  rest: Partial<StorageProblem> = {},
): StorageProblem {
  return {
    kind,
    file: databaseName,
    offset: undefined,
    entries: undefined,
    message: `${databaseName}: ${message}`,
    ...rest,
  };
}

/** Verifies the entries and the latest snapshot of a group, and compares them with its record. */
export async function examineGroup(
  level: Level,
  salt: number,
  id: GroupId,
  record: GroupRecord,
  problems: StorageProblem[],
): Promise<GroupFindings> {
  const { base, last, hardState, snapshot } = record;
  const keys = new GroupKeys(id);
  const group = `group ${id}`;
  let lastIntact = { index: base.index, term: base.term };
  const highest = { index: last.index, term: Math.max(last.term, hardState.term) };
  let corruption: string | undefined;
  let isLastReplaced = false;
  for await (const [key, value] of level.iterator(keys.entries(base.index + 1))) {
    const index = keys.indexOf(key);
    const stored = decodeEntry(salt, key, index, value);
    highest.index = Math.max(highest.index, index);
    highest.term = Math.max(highest.term, stored?.entry.term ?? 0);
    if (corruption !== undefined || isLastReplaced) continue;
    if (index !== lastIntact.index + 1) corruption = `entry ${lastIntact.index + 1} is missing`;
    else if (index > last.index) corruption = `entry ${index} is beyond the end of the log`;
    else if (stored === undefined) corruption = `entry ${index} is corrupt`;
    else if (stored.previousTerm !== lastIntact.term) isLastReplaced = true;
    else lastIntact = { index, term: stored.entry.term };
  }
  if (corruption === undefined && !isLastReplaced) {
    if (lastIntact.index < last.index) corruption = `entry ${lastIntact.index + 1} is missing`;
    else isLastReplaced = lastIntact.term !== last.term;
  }
  if (isLastReplaced) {
    // The next entry or the group's record expects a different term here, so the intact log ends one entry earlier.
    corruption = `entry ${lastIntact.index} has an unexpected term`;
    if (lastIntact.index > base.index) lastIntact = await before(level, salt, keys, lastIntact.index, record);
  }
  if (corruption !== undefined) {
    const entries = { from: lastIntact.index + 1, to: highest.index };
    problems.push(
      problem('corrupt', `${corruption} (${group}, entries ${entries.from} to ${entries.to})`, { entries }),
    );
  } else {
    const stored = { hardState, base, last, snapshotIndex: snapshot?.meta.index ?? 0 };
    for (const { kind, message } of checkConsistency(stored)) problems.push(problem(kind, `${message} (${group})`));
  }
  const isSnapshotIntact = !snapshot || (await examineSnapshot(level, salt, keys, record, group, problems));
  return { id, record, isRecordLost: false, lastIntact, highest, isSnapshotIntact };
}

/** Examines a group whose record is lost. Returns undefined if its log does not start at index 1. */
export async function examineRemains(
  level: Level,
  salt: number,
  id: GroupId,
  problems: StorageProblem[],
): Promise<GroupFindings | undefined> {
  const keys = new GroupKeys(id);
  const [first] = await level.keys({ ...keys.entries(0), limit: 1 }).all();
  const [end] = await level.iterator({ ...keys.entries(0), reverse: true, limit: 1 }).all();
  const chunks = await level.keys({ ...keys.chunks(0, lastSnapshot), limit: 1 }).all();
  const index = end ? keys.indexOf(end[0]) : 0;
  const entries = first && { from: keys.indexOf(first), to: index };
  const left = [...(entries ? [`entries ${entries.from} to ${index}`] : []), ...chunks.map(() => 'snapshot chunks')];
  const rest = left.length > 0 ? `found ${left.join(' and ')}` : 'found no other data';
  problems.push(problem('corrupt', `the group record is missing or corrupt; ${rest} (group ${id})`, { entries }));
  if (end === undefined) return undefined;
  const term = decodeEntry(salt, end[0], index, end[1])?.entry.term ?? 0;
  const hardState = { term, votedFor: undefined, commitIndex: 0 };
  const record = { storeId: 'unknown', hardState, base: { index: 0, term: 0 }, last: { index, term } };
  const found = await examineGroup(level, salt, id, record, []);
  return found.lastIntact.index > 0 ? { ...found, isRecordLost: true } : undefined;
}

async function before(
  level: Level,
  salt: number,
  keys: GroupKeys,
  index: LogIndex,
  { base }: GroupRecord,
): Promise<{ index: LogIndex; term: Term }> {
  if (index - 1 === base.index) return { index: base.index, term: base.term };
  for await (const [key, value] of level.iterator(keys.entries(index - 1, index - 1))) {
    const stored = decodeEntry(salt, key, index - 1, value);
    if (stored) return { index: index - 1, term: stored.entry.term };
  }
  return { index: base.index, term: base.term };
}

async function examineSnapshot(
  level: Level,
  salt: number,
  keys: GroupKeys,
  { snapshot }: GroupRecord,
  group: string,
  problems: StorageProblem[],
): Promise<boolean> {
  if (!snapshot) return true;
  const { id, bytes, chunkBytes, meta } = snapshot;
  let good = 0;
  for await (const [key, value] of level.iterator(keys.chunks(id, id))) {
    const number = key.readUInt32BE(key.length - 4);
    const data = decodeChunk(salt, key, value);
    if (number === good && data?.length === Math.min(chunkBytes, bytes - number * chunkBytes)) good++;
  }
  if (good === Math.ceil(bytes / chunkBytes)) return true;
  const message = `chunk ${good} of snapshot ${meta.index} is missing or corrupt (${group})`;
  problems.push(problem('snapshot', message));
  return false;
}

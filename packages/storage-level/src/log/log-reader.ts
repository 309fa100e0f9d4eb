import type { ClassicLevel } from 'classic-level';
import { EntryType } from '@raft/core';
import type { Entry, LogIndex, StorageError, Term, TermRun } from '@raft/core';
import { checkNotCompacted } from '@raft/core/internal';
import { corrupt } from '../errors.js';
import type { Group } from './group.js';
import { groupOf } from '../format/keys.js';
import type { GroupKeys } from '../format/keys.js';
import { decodeEntry } from '../format/records.js';
import type { GroupRecord, StoredEntry } from '../format/records.js';

const readBytes = 1024 * 1024;
/** The maximum number of entries per iterator read. */
const readCount = 4096;

export interface LogSource {
  readonly path: string;
  readonly level: ClassicLevel<Buffer, Buffer>;
  readonly salt: number;
}

/** See `Storage.entries`. */
export async function readEntries(
  source: LogSource,
  group: Group,
  from: LogIndex,
  to: LogIndex,
  maxBytes: number,
): Promise<Entry[]> {
  // A write in flight may have replaced entries already, while `group.state` still describes the old ones.
  while (group.rewriting) await group.rewriting;
  checkNotCompacted(from, group.state);
  const end = Math.min(to, group.state.lastIndex);
  if (from > end) return [];
  const termOf = termsFrom(group, from);
  const found: Entry[] = [];
  let bytes = 0;
  for await (const some of storedEntries(source, group.keys, from, end, maxBytes)) {
    for (const { entry } of some) {
      const next = from + found.length;
      if (entry.index !== next) throw corruptEntry(source.path, group.id, next, 'is missing');
      if (entry.term !== termOf(next)) throw corruptEntry(source.path, group.id, next, 'has an unexpected term');
      bytes += entry.data.length;
      if (found.length > 0 && bytes > maxBytes) return found;
      found.push(entry);
    }
    if (bytes >= maxBytes) return found;
  }
  if (from + found.length <= end) throw corruptEntry(source.path, group.id, from + found.length, 'is missing');
  return found;
}

/** Returns a term lookup for consecutive indexes. It captures the current log and ignores later changes. */
function termsFrom(group: Group, from: LogIndex): (index: LogIndex) => Term {
  let term = group.state.termOf(from);
  const later = group.state.terms.filter((run) => run.index > from);
  let at = 0;
  return (index) => {
    if (later[at]?.index === index) term = later[at++]!.term;
    return term;
  };
}

/** Verifies all entries of a group, and collects their terms and the configurations. */
export async function scanEntries(
  source: LogSource,
  keys: GroupKeys,
  groupId: string,
  { base, last }: GroupRecord,
): Promise<{ terms: TermRun[]; configurations: Entry[] }> {
  const terms: TermRun[] = [{ index: base.index, term: base.term }];
  const configurations: Entry[] = [];
  let { index, term } = base;
  for await (const some of allEntries(source, keys, base.index + 1)) {
    for (const { entry, previousTerm } of some) {
      if (entry.index > last.index)
        throw corruptEntry(source.path, groupId, entry.index, 'is beyond the end of the log');
      if (entry.index !== index + 1) throw corruptEntry(source.path, groupId, index + 1, 'is missing');
      if (previousTerm !== term) throw corruptEntry(source.path, groupId, index, 'has an unexpected term');
      if (entry.term !== term) terms.push({ index: entry.index, term: entry.term });
      ({ index, term } = entry);
      if (entry.type === EntryType.configuration) configurations.push(entry);
    }
  }
  if (index !== last.index) throw corruptEntry(source.path, groupId, index + 1, 'is missing');
  if (term !== last.term) throw corruptEntry(source.path, groupId, index, 'has an unexpected term');
  return { terms, configurations };
}

/**
 * Like {@link storedEntries}, but opens a new iterator for each batch, so the log must not change during the scan.
 * LevelDB retains every table that an open iterator might need, so compactions could fill the disk while a long-lived
 * iterator is open.
 */
async function* allEntries(source: LogSource, keys: GroupKeys, from: LogIndex): AsyncGenerator<StoredEntry[]> {
  for (let next: LogIndex | undefined = from; next !== undefined;) {
    const steps = storedEntries(source, keys, next, undefined, readBytes);
    const { value } = await steps.next();
    await steps.return(undefined);
    next = value && value.at(-1)!.entry.index + 1;
    if (value) yield value;
  }
}

/** Yields batches of verified entries in key order. `chunkBytes` limits the size of each read. */
async function* storedEntries(
  source: LogSource,
  keys: GroupKeys,
  from: LogIndex,
  to: LogIndex | undefined,
  chunkBytes: number,
): AsyncGenerator<StoredEntry[]> {
  const { level, salt, path } = source;
  // Create the iterator before the first await, because it sees the database as of its creation.
  await using iterator = level.iterator({
    ...keys.entries(from, to),
    highWaterMarkBytes: Math.max(1, Math.min(chunkBytes, readBytes)),
    fillCache: false,
  });
  for (;;) {
    const pairs = await iterator.nextv(readCount);
    if (pairs.length === 0) return;
    yield pairs.map(([key, value]) => {
      const index = keys.indexOf(key);
      const stored = decodeEntry(salt, key, index, value);
      if (stored === undefined) throw corruptEntry(path, groupOf(keys.record), index, 'failed verification');
      return stored;
    });
  }
}

function corruptEntry(path: string, groupId: string, index: LogIndex, what: string): StorageError {
  return corrupt(`${path} is corrupt: entry ${index} of group ${groupId} ${what}`);
}

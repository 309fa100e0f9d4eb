import { basename } from 'node:path';
import type { HardState, StorageProblem, StorageRecord, Verification } from '@raft/core';
import { checkConsistency } from '@raft/storage-common/internal';
import type { FileCorruptionError } from '../errors.js';
import { segmentName, snapshotName, storeFileName } from '../format/layout.js';
import { restoredHardState } from '../log/log-state.js';
import type { DirectoryContent } from './directory-content.js';
import { tornPlace } from './directory-content.js';

/** See `StorageInspector.verify`. */
export async function verify(content: DirectoryContent, records: AsyncIterable<StorageRecord>): Promise<Verification> {
  const { log, store, snapshot } = content;
  const { state } = log.builder;
  const hardState = restoredHardState(state, store?.superblock.hardState);
  const problems: StorageProblem[] = [];
  for (const corruption of [content.storeCorruption, content.logCorruption, content.snapshotCorruption]) {
    if (corruption) problems.push(problemOf('corrupt', corruption));
  }
  problems.push(...tornProblems(content), ...logProblems(content, hardState));
  let count = 0;
  const known = new Set(problems.map(({ file, offset }) => `${file} ${offset}`));
  for await (const record of records) {
    count++;
    if (record.state !== 'damaged' || known.has(`${record.file} ${record.offset}`)) continue;
    problems.push(recordProblem(content, record));
  }
  const { index: lastIndex, term: lastTerm } = state.last;
  const groupId = store?.superblock.identity.groupId;
  const group = { groupId, hardState, firstIndex: state.firstIndex, lastIndex, lastTerm, snapshot };
  return { records: count, problems, groups: [group] };
}

function problemOf(kind: StorageProblem['kind'], { place, what: message }: FileCorruptionError): StorageProblem {
  return { kind, file: basename(place.path), offset: place.offset, entries: place.entries, message };
}

function recordProblem(
  { logCorruption }: DirectoryContent,
  { kind, file, offset, size, note }: StorageRecord,
): StorageProblem {
  const isData = kind === 'chunk' || kind === 'snapshotEnd';
  const message = `${file}, offset ${offset}, ${size} bytes: ${note ?? 'corrupt'}`;
  // If the log itself is intact, the corruption is after the last record of a segment and no data is lost. A corrupt
  // snapshot header loses no data either.
  const otherwise = logCorruption && kind !== 'snapshot' ? 'corrupt' : 'torn';
  return { kind: isData ? 'snapshot' : otherwise, file, offset, entries: undefined, message };
}

function tornProblems(content: DirectoryContent): StorageProblem[] {
  const torn = tornPlace(content);
  const problems: StorageProblem[] = (content.store?.repairs ?? []).map((message) => ({
    kind: 'torn',
    file: storeFileName,
    offset: undefined,
    entries: undefined,
    message,
  }));
  if (torn === undefined) return problems;
  const file = segmentName(torn.segment);
  const message = `${file}, offset ${torn.offset}: a crash interrupted a write; it was never acknowledged and will be truncated at the next startup`;
  return [...problems, { kind: 'torn', file, offset: torn.offset, entries: undefined, message }];
}

/** Compares the log with hard state and snapshot, unless the log could not be read to its end. */
function logProblems(
  { log, logCorruption, snapshot, snapshotCorruption, snapshotId, segments }: DirectoryContent,
  hardState: HardState,
): StorageProblem[] {
  if (logCorruption || segments.length === 0) return [];
  const { base, last } = log.builder.state;
  const problems: StorageProblem[] = [];
  const add = (kind: StorageProblem['kind'], file: string, message: string): void =>
    void problems.push({ kind, file, offset: undefined, entries: undefined, message });
  const logFile = segmentName(segments[0]!);
  const snapshotFile = snapshotId === 0 ? logFile : snapshotName(snapshotId);
  for (const { kind, message } of checkConsistency({ hardState, base, last, snapshotIndex: snapshot?.index ?? 0 })) {
    if (kind === 'corrupt') add(kind, logFile, message);
    // Skip this for an unreadable snapshot: it is already reported, and its index is unknown.
    else if (!snapshotCorruption) add(kind, snapshotFile, message);
  }
  if (snapshot && snapshot.index >= base.index && snapshot.index <= last.index) {
    const term = log.builder.state.termOf(snapshot.index);
    if (term !== snapshot.term) {
      const message = `the snapshot ends with entry ${snapshot.index} of term ${snapshot.term}, but that entry has term ${term} in the log`;
      add('corrupt', snapshotFile, message);
    }
  }
  return problems;
}

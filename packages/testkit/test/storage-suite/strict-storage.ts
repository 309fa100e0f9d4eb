import { InvalidArgumentError, RaftError } from '@raft/core';
import type { Entry, LogBatch, LogIndex, Restored, Storage, TermRun } from '@raft/core';
import { Content } from '../../src/simulator/shared/content.js';
import { over } from './flaws.js';

/** Stands for the data of an entry that was written before the storage was opened. */
const unread = new Uint8Array();

/**
 * Wraps a backend so that it rejects the writes that a node never makes, and passes the reason to `onRejected`. Calls that
 * the `Storage` contract tells every backend to reject, such as an append that leaves a gap, are left to the backend.
 */
export function strictStorage(storage: Storage, onRejected: (reason: string) => void): Storage {
  /** Includes the writes in flight. Undefined while the backend rejects every call. */
  let log: Content | undefined;
  let snapshot: TermRun = { index: 0, term: 0 };
  /** The last entry that is covered by a snapshot which agrees with the log. */
  let covered = 0;
  const inFlight = new Set<LogBatch>();

  function reject(reason: string): Promise<never> {
    onRejected(reason);
    return Promise.reject(new InvalidArgumentError(reason));
  }

  function watched<T>(call: Promise<T>): Promise<T> {
    call.catch((error: unknown) => {
      if (error instanceof RaftError && error.code === 'RAFT_STORAGE_IO') log = undefined;
    });
    return call;
  }

  function checkCompaction({ base, lastIndex }: Content, through: LogIndex): string | undefined {
    if (through <= base.index || through > lastIndex) return undefined;
    if (log?.termAt(snapshot.index) === snapshot.term || snapshot.index > lastIndex) covered = snapshot.index;
    if (through > covered) return 'compacts entries that no snapshot covers';
    const isPending = [...inFlight].some(({ entries: [first] }) => first !== undefined && first.index <= through);
    return isPending ? 'compacts entries that are not durable' : undefined;
  }

  return over(storage, {
    async open(identity) {
      const restored = await storage.open(identity);
      log = contentOf(restored);
      snapshot = restored.snapshot ?? { index: 0, term: 0 };
      covered = 0;
      return restored;
    },
    append(batch) {
      const before = log;
      const after = before && appended(before, batch);
      if (before === undefined || after === undefined) return storage.append(batch);
      const reason = checkHardState(before, after, snapshot) ?? checkLog(before, after, batch, snapshot);
      if (reason !== undefined) return reject(reason);
      log = after;
      inFlight.add(batch);
      const written = watched(storage.append(batch));
      written.then(
        () => inFlight.delete(batch),
        () => {
          // A full disk rejects the later batches too.
          if (log !== undefined && inFlight.has(batch)) log = before;
          inFlight.clear();
        },
      );
      return written;
    },
    compact(through) {
      const reason = log && checkCompaction(log, through);
      if (reason !== undefined) return reject(reason);
      if (log !== undefined && through <= log.lastIndex) log.compact(through);
      return watched(storage.compact(through));
    },
    async createSnapshot(meta) {
      if (log !== undefined && meta.index <= log.hardState.commitIndex)
        if ((log.termAt(meta.index) ?? meta.term) !== meta.term)
          return reject('a snapshot contradicts a committed entry');
      const writer = await watched(storage.createSnapshot(meta));
      return {
        write: (chunk) => watched(writer.write(chunk)),
        abort: () => watched(writer.abort()),
        async commit() {
          await watched(writer.commit());
          if (log?.termAt(snapshot.index) === snapshot.term) covered = snapshot.index;
          snapshot = meta;
        },
      };
    },
    close() {
      log = undefined;
      return storage.close();
    },
  });
}

function contentOf({ hardState, firstIndex, lastIndex, terms }: Restored): Content {
  const log = new Content();
  log.hardState = hardState;
  log.base = terms[0]!;
  for (let index = firstIndex, run = 0; index <= lastIndex; index++) {
    if (terms[run + 1]?.index === index) run++;
    log.entries.push({ index, term: terms[run]!.term, type: 1, data: unread });
  }
  return log;
}

/** Returns undefined if the batch does not continue the log. */
function appended(log: Content, batch: LogBatch): Content | undefined {
  const copy = log.copy();
  try {
    copy.append(batch);
    return copy;
  } catch (error) {
    if (error instanceof InvalidArgumentError) return undefined;
    throw error;
  }
}

function checkHardState(
  { hardState: old }: Content,
  { hardState, lastIndex }: Content,
  snapshot: TermRun,
): string | undefined {
  if (hardState.term < old.term) return 'the term goes back';
  if (hardState.term === old.term && old.votedFor !== undefined && hardState.votedFor !== old.votedFor)
    return 'the vote changes within a term';
  // A node stores 0 while it restores an on-disk state.
  if (hardState.commitIndex !== 0 && hardState.commitIndex < old.commitIndex) return 'the commit index goes back';
  // After a full disk, a node can store a vote between installing a snapshot and resetting its log.
  const isCovered = hardState.commitIndex <= Math.max(lastIndex, snapshot.index);
  return isCovered ? undefined : 'the commit index is past the log and the snapshot';
}

function checkLog(before: Content, after: Content, batch: LogBatch, snapshot: TermRun): string | undefined {
  const { resetTo, truncateFrom = Number.POSITIVE_INFINITY, entries } = batch;
  if (resetTo && (resetTo.index !== snapshot.index || resetTo.term !== snapshot.term))
    return 'resets the log to a position without a snapshot';
  const covered = before.termAt(snapshot.index) === snapshot.term ? snapshot.index : 0;
  if (truncateFrom <= Math.max(before.hardState.commitIndex, covered)) return 'truncates committed entries';
  for (const entry of entries) {
    if (entry.term < after.termAt(entry.index - 1)!) return 'terms decrease along the log';
    if (entry.index > snapshot.index && entry.term < snapshot.term) return "an entry's term is below the snapshot's";
    if (entry.term > after.hardState.term) return "an entry's term is above the hard state's";
    if (conflicts(entry, before.entry(entry.index))) return 'two entries have the same index and term';
  }
  return undefined;
}

function conflicts(entry: Entry, old: Entry | undefined): boolean {
  return old?.term === entry.term && old.data !== unread && Buffer.compare(old.data, entry.data) !== 0;
}

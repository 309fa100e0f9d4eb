// The checks of the `Storage` contract that all backends share.
import { InvalidArgumentError, StorageError } from '../errors.js';
import type { LogBatch } from '../storage.js';
import type { LogIndex } from '../types.js';

interface LogRange {
  readonly firstIndex: LogIndex;
  readonly lastIndex: LogIndex;
}

/** Returns the next index to append after the batch's reset and truncation. Throws if they are invalid for the log. */
export function nextIndexAfter(log: LogRange, { resetTo, truncateFrom }: Partial<LogBatch>): LogIndex {
  const start = resetTo ? resetTo.index + 1 : log.firstIndex;
  const next = (resetTo?.index ?? log.lastIndex) + 1;
  if (truncateFrom === undefined) return next;
  if (truncateFrom >= start && truncateFrom <= next) return truncateFrom;
  throw new InvalidArgumentError(
    `cannot truncate from index ${truncateFrom}: the log contains entries ${start} to ${next - 1}`,
  );
}

export function checkConsecutive(index: LogIndex, next: LogIndex): void {
  if (index === next) return;
  throw new InvalidArgumentError(`entry ${index} cannot follow entry ${next - 1}: indexes must be consecutive`);
}

export const compactionError = (through: LogIndex, lastIndex: LogIndex): InvalidArgumentError =>
  new InvalidArgumentError(`cannot compact through index ${through}: the log ends at index ${lastIndex}`);

export function checkNotCompacted(from: LogIndex, { firstIndex }: LogRange): void {
  if (from >= firstIndex) return;
  const message = `entry ${from} has been compacted: the log begins at index ${firstIndex}`;
  throw new StorageError('RAFT_STORAGE_COMPACTED', message);
}

export function checkNewSnapshot(index: LogIndex, currentIndex: LogIndex, isWriting: boolean): void {
  if (isWriting) throw new InvalidArgumentError('a snapshot is already being written; commit or abort it first');
  if (index < currentIndex)
    throw new InvalidArgumentError(`snapshot ${index} is older than the current snapshot ${currentIndex}`);
}

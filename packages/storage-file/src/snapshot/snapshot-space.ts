import { StorageError } from '@raft/core';
import type { FileSystem, Lane } from '../disk/file-system.js';

/** Space for a small segment, and for a state machine with files on the same disk. A failed write there stops the node. */
const stateReserveBytes = 8 * 1024 * 1024;

export interface SnapshotSpaceOptions {
  readonly fileSystem: FileSystem;
  readonly directory: string;
  readonly segmentBytes: number;
  /** Whether the snapshot is ahead of the log, as it is on a follower that is catching up. */
  readonly replacesLog: boolean;
}

/**
 * Fails one snapshot before it takes the space that the next log segment and the state machine need.
 *
 * Only a snapshot lets a node compact its log, so a fixed reserve would keep a nearly full disk full forever. The
 * reserve is therefore never larger than the snapshot, and shrinks further if the log cannot grow without the snapshot.
 */
export class SnapshotSpace {
  readonly #options: SnapshotSpaceOptions;
  #reserveBytes: number | undefined;

  constructor(options: SnapshotSpaceOptions) {
    this.#options = options;
  }

  /** Throws `RAFT_STORAGE_FULL` unless a snapshot of `writtenBytes` may grow by `bytes`. */
  async check(writtenBytes: number, bytes: number, lane: Lane): Promise<void> {
    const { fileSystem, directory, segmentBytes, replacesLog } = this.#options;
    const free = await fileSystem.freeBytes?.(directory, lane);
    if (free === undefined) return;
    this.#reserveBytes ??=
      replacesLog || free < segmentBytes / 3 ? Math.min(stateReserveBytes, Math.floor(free / 8)) : stateReserveBytes;
    const reserve = Math.min(this.#reserveBytes, writtenBytes + bytes);
    if (free - bytes >= reserve) return;
    throw new StorageError(
      'RAFT_STORAGE_FULL',
      `cannot write a snapshot to ${directory}: the disk is full, except for up to ${reserve} bytes that are reserved for the log and the state machine; free some space`,
    );
  }
}

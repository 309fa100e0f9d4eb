import { join } from 'node:path';
import { InvalidArgumentError, StorageError } from '@raft/core';
import type {
  Entry,
  LogBatch,
  Logger,
  LogIndex,
  Restored,
  SnapshotMeta,
  SnapshotReader,
  SnapshotWriter,
  Storage,
  StorageIdentity,
  Timer,
} from '@raft/core';
import { checkNewSnapshot, guard, guardLogger, logFailure, realTime, warnOfMisspeltOptions } from '@raft/core/internal';
import { FailStop } from '@raft/storage-common';
import type { DirectoryWatch } from '@raft/storage-common';
import { checkDirectoryPath, copyMarkerName, saveDifferingState } from '@raft/storage-common/internal';
import { LogWriter } from './append/log-writer.js';
import { recordDurable, removeCompactedSegments, requiredFiles } from './append/upkeep.js';
import type { FileSystem, Lane } from './disk/file-system.js';
import { inLane } from './disk/lanes.js';
import { Leftovers } from './disk/leftovers.js';
import { nodeFileSystem, pinPath } from './disk/node-file-system.js';
import type { SuperblockFile } from './disk/superblock-file.js';
import { withContext } from './errors.js';
import { saltOf } from './format/frame.js';
import { idsOf, snapshotPath } from './format/layout.js';
import type { StoredSnapshot } from './format/records.js';
import { LogReader } from './log/log-reader.js';
import { LogState, restoredHardState } from './log/log-state.js';
import { findLatestSnapshot } from './snapshot/latest-snapshot.js';
import { openSnapshotFile } from './snapshot/snapshot-reader.js';
import { SnapshotSpace } from './snapshot/snapshot-space.js';
import { createSnapshotFile } from './snapshot/snapshot-writer.js';
import { recoverLog } from './start/log-recovery.js';
import { openDirectory } from './start/open-directory.js';
import type { OpenedDirectory } from './start/open-directory.js';

const MiB = 1024 * 1024;
const cleanupRetryMs = 10_000;
/** A segment is ended early only after this long, so a busy log fills its segments and pays nothing. */
const minSegmentAgeMs = 10_000;

export interface FileStorageOptions {
  /** The data directory, created if it does not exist. Only one storage instance can have it open at a time. */
  readonly directory: string;
  /** Size of a log segment, from 128 KiB to 1 GiB. Default 16 MiB. A batch that needs more gets a larger segment. */
  readonly segmentBytes?: number | undefined;
  readonly logger?: Logger | undefined;
  /** A file system for fault injection in tests. Defaults to the real file system. */
  readonly fileSystem?: FileSystem | undefined;
}

/**
 * Creates a storage backend that keeps the log in segment files and the latest snapshot in a separate file. Batches
 * that arrive while a write is in flight are written together with one fsync (group commit). Throws
 * `InvalidArgumentError` for invalid options.
 *
 * It writes the log on a dedicated thread and snapshots on another, so neither snapshots nor a busy thread pool delay
 * commits. On Deno, one thread does both, and without threads, it uses the pool. All directories in the process share
 * these threads, so one slow disk delays the others.
 *
 * It leaves the last 4 MiB of the disk free. If directories cannot be fsynced, it relies on the file system to keep new
 * files. If another process holds a file, it waits up to 2 s to rename or replace it and then fails, whereas a failed
 * deletion is only retried later.
 *
 * @example
 * ```ts
 * import { fileStorage } from '@raft/storage-file';
 *
 * const storage = fileStorage({ directory: 'data/1' }); // pass it to startNode
 * ```
 */
export function fileStorage(options: FileStorageOptions): Storage {
  warnOfMisspeltOptions(options, { directory: true, segmentBytes: true, logger: true, fileSystem: true });
  const { segmentBytes = 16 * MiB, directory } = options;
  checkDirectoryPath(directory);
  if (!Number.isSafeInteger(segmentBytes) || segmentBytes < 128 * 1024 || segmentBytes > 1024 * MiB) {
    throw new InvalidArgumentError(`invalid segmentBytes ${segmentBytes}: must be an integer from 128 KiB to 1 GiB`);
  }
  return new FileStorage({
    ...options,
    directory: pinPath(directory, options.fileSystem),
    segmentBytes: Math.ceil(segmentBytes / 4096) * 4096,
  });
}

const ignore = (): void => {};

type Release = () => Promise<void>;

/** State that exists only while the storage is open. */
interface Open {
  readonly store: SuperblockFile;
  readonly writer: LogWriter;
  readonly reader: LogReader;
  readonly failure: FailStop;
  readonly release: Release;
  readonly leftovers: Leftovers;
  cleanupTimer: Timer | undefined;
  /** When the active segment replaced another, or -Infinity if that was not since the storage was opened. */
  rotatedAt: number;
  /** The last index of the log when the storage was opened. */
  readonly restoredIndex: LogIndex;
  watch: DirectoryWatch | undefined;
  snapshot: StoredSnapshot | undefined;
  /** The snapshot in progress. */
  writing: Promise<SnapshotWriter> | undefined;
  /** Resolves when all background tasks have finished. They run one at a time. */
  background: Promise<void>;
}

class FileStorage implements Storage {
  readonly #options: FileStorageOptions & { readonly segmentBytes: number };
  readonly #fileSystem: FileSystem;
  readonly #logger: Logger;
  #open: Open | undefined;
  #closing: Promise<void> = Promise.resolve();

  constructor(options: FileStorageOptions & { readonly segmentBytes: number }) {
    this.#options = options;
    this.#fileSystem = options.fileSystem ?? nodeFileSystem;
    this.#logger = guardLogger(options.logger);
  }

  async open(identity: StorageIdentity, onFailure?: (error: StorageError) => void): Promise<Restored> {
    const { directory } = this.#options;
    if (this.#open)
      throw new StorageError('RAFT_STORAGE_IN_USE', `the storage in ${directory} is already open; close it first`);
    await withContext(`create ${directory}`, () => this.#fileSystem.makeDirectory(directory));
    /**
     * @event storage_degraded The storage backend lacks a [file system feature or
     * permission](docs/library/storage.md#suitable-volumes), an I/O thread, a [working
     * lock](docs/library/storage.md#the-data-directory) or a marker file, and continues without it. The
     * message says which.
     */
    const warn = (message: string, error?: Error): void =>
      this.#logger('warn', message, { event: 'storage_degraded', ...(error && { error }) });
    const release = await withContext(`lock ${directory}`, () => this.#fileSystem.lock(directory, warn));
    let opened: OpenedDirectory | undefined;
    try {
      const leftovers = new Leftovers(this.#fileSystem, this.#logger, () => this.#scheduleCleanup());
      opened = await openDirectory(this.#fileSystem, directory, identity, leftovers);
      return await this.#restore(opened, leftovers, release, onFailure);
    } catch (error) {
      await this.#unlock(opened?.store, release).catch(() => undefined); // report the original error instead
      throw error;
    }
  }

  async #restore(
    { store, content, names }: OpenedDirectory,
    leftovers: Leftovers,
    release: Release,
    onFailure: ((error: StorageError) => void) | undefined,
  ): Promise<Restored> {
    const { directory, segmentBytes } = this.#options;
    const { superblock, durable, isMarkCorrupt, repairs } = content;
    const { identity, frameKey } = superblock;
    const fileSystem = this.#fileSystem;
    const salt = saltOf(frameKey);
    /**
     * @event storage_failed An I/O error or corruption stopped the storage backend. Check the disk and restart, or
     * [replace it](docs/operations/membership.md#replace-a-lost-disk).
     */
    const failure = new FailStop((error) => this.#logger('error', error.message, { event: 'storage_failed', error }));
    const latest = await findLatestSnapshot(fileSystem, directory, names, superblock, leftovers);
    const ids = idsOf(names, 'log');
    const recovered = await recoverLog({ fileSystem, directory, ids, salt, durable, isMarkCorrupt, segmentBytes });
    const writer: LogWriter = new LogWriter({
      fileSystem,
      directory,
      identity,
      frameKey,
      segmentBytes,
      failure,
      recovered,
      hardState: restoredHardState(recovered?.state ?? new LogState(), superblock.hardState),
      segmentStarted: () => {
        void this.#open?.watch?.check();
        if (this.#open && writer.active?.id !== 1) this.#open.rotatedAt = realTime.now();
        // The first segment is part of startup, which should not pay for the background thread.
        this.#inBackground((open) =>
          recordDurable(open.store, open.writer, writer.active?.id === 1 ? 'log' : 'background'),
        );
      },
      mark: (place) => store.mark(place),
      saveHardState: (hardState) => store.update({ hardState }),
      savedHardState: () => store.superblock.hardState,
    });
    const { state, index } = writer;
    try {
      // Record the restored entries as durable. The cluster may rely on them from now on, so later corruption must not
      // be mistaken for a torn write.
      await recordDurable(store, writer);
    } catch (error) {
      failure.fail(error as StorageError);
      await writer.close();
      throw error;
    }
    const open: Open = {
      store,
      writer,
      reader: new LogReader({ fileSystem, directory, salt, state, index }),
      failure,
      release,
      leftovers,
      cleanupTimer: undefined,
      rotatedAt: Number.NEGATIVE_INFINITY,
      restoredIndex: state.lastIndex,
      watch: undefined,
      snapshot: latest?.stored,
      writing: undefined,
      background: Promise.resolve(),
    };
    open.watch = await fileSystem.watch?.({
      directory,
      files: () => requiredFiles(writer, open.snapshot),
      onLost: (error) => {
        const first = failure.fail(error);
        if (onFailure !== undefined) guard(onFailure, logFailure(this.#logger, 'onFailure'))(first);
      },
      /**
       * @event storage_check_failed A background check of the storage backend failed. Check the directory's
       * permissions, virus scanners and the disk.
       */
      warn: (message, error) => this.#logger('warn', message, { event: 'storage_check_failed', error }),
    });
    this.#open = open;
    if (leftovers.hasDeferred || state.firstIndex > 1) this.#scheduleCleanup();
    return {
      storeId: identity.storeId,
      hardState: state.hardState,
      firstIndex: state.firstIndex,
      lastIndex: state.lastIndex,
      terms: [...state.terms],
      configurations: recovered?.configurations ?? [],
      snapshot: latest?.meta,
      repairs: [...repairs, ...(recovered?.repairs ?? []), ...(latest?.repairs ?? [])],
    };
  }

  append(batch: LogBatch): Promise<void> {
    // The writer checks for an earlier failure. An async function would add a promise and three microtasks per write.
    const written = this.#open?.writer.append(batch) ?? Promise.reject(this.#notOpen());
    // The caller gets the error. Returning this derived promise would resolve the appends out of order.
    if (batch.resetTo !== undefined) written.then(() => this.#cleanUp(), ignore);
    return written;
  }

  async entries(from: LogIndex, to: LogIndex, maxBytes: number): Promise<Entry[]> {
    const { reader, failure } = this.#use();
    try {
      return await reader.read(from, to, maxBytes);
    } catch (error) {
      if (!(error instanceof StorageError) || error.code === 'RAFT_STORAGE_COMPACTED') throw error;
      throw failure.fail(error);
    }
  }

  async compact(through: LogIndex): Promise<void> {
    const { writer } = this.#use();
    await writer.compact(through);
    this.#cleanUp();
  }

  /**
   * Deletes the files that are no longer needed. Only a finished segment can be deleted, so this also ends the active one
   * if it has compacted entries. A quiet log would otherwise keep data that the application has erased for years.
   */
  #cleanUp(): void {
    this.#inBackground(async ({ writer, leftovers, rotatedAt }) => {
      await removeCompactedSegments(this.#fileSystem, this.#options.directory, writer, leftovers);
      await leftovers.retry();
      if (!writer.holdsCompactedEntries) return;
      if (realTime.now() - rotatedAt >= minSegmentAgeMs && (await writer.endSegment())) this.#cleanUp();
      else this.#scheduleCleanup();
    });
  }

  #scheduleCleanup(): void {
    const open = this.#open;
    if (open === undefined) return;
    open.cleanupTimer?.cancel();
    open.cleanupTimer = realTime.setTimeout(() => this.#cleanUp(), cleanupRetryMs, { ref: false });
  }

  async createSnapshot(meta: SnapshotMeta): Promise<SnapshotWriter> {
    const open = this.#use();
    const present = open.snapshot;
    checkNewSnapshot(meta.index, present?.last.index ?? 0, open.writing !== undefined);
    const id = (present?.id ?? 0) + 1;
    const ended = async (isCommitted: boolean, lane: Lane): Promise<void> => {
      try {
        if (isCommitted) await this.#replaceSnapshot(open, { id, last: { index: meta.index, term: meta.term } }, lane);
      } finally {
        open.writing = undefined;
      }
    };
    const { identity, frameKey } = open.store.superblock;
    const { directory, segmentBytes } = this.#options;
    const path = snapshotPath(directory, id);
    const replacesLog = meta.index > open.writer.state.lastIndex;
    const { failure, leftovers } = open;
    // A node that founds or joins a cluster starts with a snapshot. If that is small, it needs no background thread.
    const laneAt = (bytes: number): Lane => (open.writer.state.lastIndex === 0 && bytes < MiB ? 'log' : 'background');
    open.writing = createSnapshotFile({
      fileSystem: this.#fileSystem,
      identity,
      frameKey,
      meta,
      path,
      failure,
      leftovers,
      space: new SnapshotSpace({ fileSystem: this.#fileSystem, directory, segmentBytes, replacesLog }),
      laneAt,
      ended,
    });
    try {
      return await open.writing;
    } catch (error) {
      open.writing = undefined;
      throw error;
    }
  }

  /**
   * Records the new snapshot in the superblock once it is durable, then removes the previous one. Readers of the
   * previous snapshot are unaffected because they hold the file open.
   */
  async #replaceSnapshot(open: Open, snapshot: StoredSnapshot, lane: Lane): Promise<void> {
    const { directory } = this.#options;
    const previous = open.snapshot;
    await withContext(`sync ${directory}`, () => this.#fileSystem.syncDirectory(directory, lane), 'broken');
    await open.store.update({ snapshot }, lane);
    open.snapshot = snapshot;
    if (previous !== undefined) await open.leftovers.removeEventually(snapshotPath(directory, previous.id), lane);
  }

  async openSnapshot(): Promise<SnapshotReader | undefined> {
    const { snapshot, store, writer, restoredIndex } = this.#use();
    if (snapshot === undefined) return undefined;
    const path = snapshotPath(this.#options.directory, snapshot.id);
    // The restore at startup has no appends to delay.
    const lane = (): Lane => (writer.state.lastIndex === restoredIndex ? 'log' : 'background');
    return openSnapshotFile(inLane(this.#fileSystem, lane), path, store.superblock.frameKey);
  }

  async markAsCopy(): Promise<void> {
    const { directory } = this.#options;
    const path = join(directory, copyMarkerName(this.#use().store.superblock.identity));
    await withContext(`create ${path}`, async () => {
      await (await this.#fileSystem.open(path, 'create')).close();
      await this.#fileSystem.syncDirectory(directory);
    });
  }

  /** The backup is written with `node:fs`, so a storage on another file system saves none. */
  get saveDifferingState(): Storage['saveDifferingState'] {
    const { directory, fileSystem } = this.#options;
    if (fileSystem !== undefined) return undefined;
    return async (backup) => saveDifferingState(directory, this.#use().store.superblock.identity.groupId, backup);
  }

  close(): Promise<void> {
    const open = this.#open;
    this.#open = undefined;
    if (open !== undefined) this.#closing = this.#close(open);
    return this.#closing;
  }

  async #close(open: Open): Promise<void> {
    open.watch?.close();
    open.cleanupTimer?.cancel();
    try {
      const writer = await open.writing?.catch(() => undefined); // the caller of createSnapshot gets the error
      await writer?.abort();
    } finally {
      try {
        await open.writer.close();
      } finally {
        await open.background;
        try {
          if (open.failure.error === undefined) await recordDurable(open.store, open.writer);
        } finally {
          await this.#unlock(open.store, open.release);
        }
      }
    }
  }

  /** Releases the lock even if the file cannot be closed. */
  async #unlock(store: SuperblockFile | undefined, release: Release): Promise<void> {
    try {
      await withContext(`close ${this.#options.directory}`, async () => store?.close());
    } finally {
      await release();
    }
  }

  #use(): Open {
    const open = this.#open;
    if (open === undefined) throw this.#notOpen();
    open.failure.check();
    return open;
  }

  #notOpen(): StorageError {
    return new StorageError('RAFT_STORAGE_CLOSED', `${this.#options.directory} is not open`);
  }

  /** Queues a background task. Tasks that have not started when the storage closes are deferred to the next startup. */
  #inBackground(task: (open: Open) => Promise<void>): void {
    const open = this.#open;
    if (open === undefined) return;
    open.background = open.background.then(async () => {
      if (this.#open !== open || open.failure.error !== undefined) return;
      try {
        await task(open);
      } catch (error) {
        open.failure.fail(error as StorageError);
      }
    });
  }
}

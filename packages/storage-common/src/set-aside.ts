import { readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { StorageError } from '@raft/core';
import type { Logger, LogIndex, SnapshotMeta, SnapshotWriter, Storage, StorageIdentity, Term } from '@raft/core';
import { copyStorage } from './copy-storage.js';
import { setAsideName, throwStorageError } from './scratch-directory.js';
import type { ScratchDirectory } from './scratch-directory.js';
import { retryWhileBusy, syncDirectory, syncFile } from './sync.js';

/*
 * THE DATA THAT AN EPHEMERAL MEMBER HAS GIVEN UP
 *
 *   raft-set-aside-v1/              a data directory of the member's storage backend
 *   raft-set-aside-v1/origin.json   an `Origin`
 *   raft-set-aside-v1.tmp/          a copy whose original still exists; the next start deletes it
 *   raft-set-aside-v1.new/          a complete copy that is replacing the earlier one; the next start finishes that
 *
 * These are next to `raft-scratch-v1`, and change only while the storage backend has locked that directory.
 */
const originName = 'origin.json';
/** How long an operator has to notice a loss. Without a limit, one large copy would keep out all later ones. */
const protectedMs = 7 * 24 * 3_600_000;

/** A log that a member is about to give up for another cluster. */
export interface AbandonedLog {
  readonly clusterUuid: string;
  readonly lastIndex: LogIndex;
  readonly lastTerm: Term;
  /** The other cluster was healed from this log's cluster, so it has all or most of the data. */
  readonly isHealed: boolean;
}

interface Origin extends AbandonedLog {
  readonly bytes: number;
  /** In ISO 8601 format. */
  readonly copiedAt: string;
}

export interface SetAsideOptions {
  readonly scratch: ScratchDirectory;
  /** The storage backend at `scratch.path`, not yet open. */
  readonly storage: Storage;
  /** Creates a backend of the same kind for the copy. */
  readonly createStorage: (directory: string) => Storage | Promise<Storage>;
  readonly logger: Logger;
}

/** Keeps one copy of the data that an ephemeral member gives up. Implements the autopilot's `Scratch`. */
export class SetAside {
  /** The node must use this wrapper instead of the original backend. */
  readonly storage: Storage;
  readonly #options: SetAsideOptions;
  readonly #path: string;
  #identity: StorageIdentity | undefined;
  #replacedBy: ((snapshot: SnapshotMeta) => AbandonedLog | undefined) | undefined;
  /** Identifies the log that was copied last. A retried transfer reuses the copy, or it could time out every time. */
  #copied = '';
  /** Describes the copy in the `.tmp` directory, if it is complete. */
  #staged: Origin | undefined;
  #work: Promise<unknown> = Promise.resolve();

  constructor(options: SetAsideOptions) {
    const { scratch, storage } = options;
    this.#options = options;
    this.#path = resolve(dirname(scratch.path), setAsideName);
    this.storage = {
      open: async (identity, onFailure) => {
        const restored = await storage.open(identity, onFailure);
        this.#identity = identity;
        await this.#run(() => this.#cleanUp()).catch(async (error: unknown) => {
          await storage.close();
          throw error;
        });
        return restored;
      },
      append: (batch) => storage.append(batch),
      entries: (from, to, maxBytes) => storage.entries(from, to, maxBytes),
      compact: (through) => storage.compact(through),
      createSnapshot: (meta) => this.#createSnapshot(meta),
      openSnapshot: () => storage.openSnapshot(),
      ...(storage.markAsCopy && { markAsCopy: storage.markAsCopy.bind(storage) }),
      saveDifferingState: storage.saveDifferingState?.bind(storage),
      close: () => this.#work.then(() => storage.close()),
    };
  }

  setAsideBefore(replacedBy: (snapshot: SnapshotMeta) => AbandonedLog | undefined): void {
    this.#replacedBy = replacedBy;
  }

  discard(log: AbandonedLog): Promise<void> {
    return this.#run(async () => {
      await this.#stage(log);
      await this.#publish();
      await this.#options.scratch.discard();
    });
  }

  /**
   * Copies the log before the transfer, while the node can still cancel the join, but replaces the earlier copy only
   * after the whole snapshot has arrived. On `RAFT_STORAGE_FULL`, the node keeps its log and the leader retries.
   * Writing a large copy can cause the warning `disk_stalled`, which is harmless.
   */
  async #createSnapshot(meta: SnapshotMeta): Promise<SnapshotWriter> {
    const { storage } = this.#options;
    const log = this.#replacedBy?.(meta);
    if (log === undefined) return storage.createSnapshot(meta);
    await this.#run(() => this.#stage(log));
    const writer = await storage.createSnapshot(meta);
    return {
      write: (chunk) => writer.write(chunk),
      commit: () => this.#run(() => this.#publish()).then(() => writer.commit()),
      abort: () => writer.abort(),
    };
  }

  /** Runs one task at a time. Throws {@link StorageError}. */
  #run(task: () => Promise<void>): Promise<void> {
    const result = this.#work.then(task).catch((error: unknown) => {
      this.#copied = '';
      throwStorageError(dirname(this.#path), error);
    });
    this.#work = result.catch(() => 'the caller gets the error');
    return result;
  }

  async #stage(log: AbandonedLog): Promise<void> {
    const { createStorage, logger, storage } = this.#options;
    const key = `${log.clusterUuid} ${log.lastIndex} ${log.lastTerm}`;
    if (key === this.#copied) {
      this.#staged &&= { ...this.#staged, isHealed: log.isHealed };
      return;
    }
    await this.#cleanUp();
    const staging = `${this.#path}.tmp`;
    /**
     * @event data_copying The node is [setting its data
     * aside](docs/operations/healing.md#recover-data-that-was-set-aside).
     */
    logger('info', `copying the data of cluster ${log.clusterUuid} before giving it up; other disk writes wait`, {
      event: 'data_copying',
    });
    try {
      const bytes = await copyStorage(storage, await createStorage(staging), this.#identity!, log.lastIndex);
      this.#staged = { ...log, bytes, copiedAt: new Date().toISOString() };
    } catch (error) {
      await remove(staging);
      if (!(error instanceof StorageError)) throw error;
      const problem = `cannot set aside the data of cluster ${log.clusterUuid}: ${error.message}`;
      if (error.code !== 'RAFT_STORAGE_CORRUPT') throw new StorageError(error.code, problem, { cause: error });
      /**
       * @event data_not_set_aside The instance gave up its data without a copy. A warning means that it kept a more
       * valuable earlier copy in `path` instead. An error means that the data was corrupt.
       */
      // No retry could succeed, so the instance would never join.
      logger('error', `${problem}; continuing without a copy`, { event: 'data_not_set_aside', error });
    }
    this.#copied = key;
  }

  async #publish(): Promise<void> {
    const [path, origin] = [this.#path, this.#staged];
    if (origin === undefined) return;
    const earlier = await readOrigin(path);
    if (earlier !== undefined && outranks(earlier, origin)) {
      const reason = origin.isHealed ? 'was not carried over by healing' : 'is larger';
      const message = `not keeping a copy of cluster ${origin.clusterUuid}: ${path} has a recent copy of cluster ${earlier.clusterUuid}, which ${reason}`;
      this.#options.logger('warn', message, { event: 'data_not_set_aside', path });
    } else {
      const file = join(`${path}.tmp`, originName);
      await writeFile(file, `${JSON.stringify(origin)}\n`, { mode: 0o600 });
      await syncFile(file);
      await syncDirectory(`${path}.tmp`);
      await retryWhileBusy(() => rename(`${path}.tmp`, `${path}.new`));
    }
    await this.#cleanUp();
  }

  /** Deletes the `.tmp` directory, and replaces the earlier copy with the `.new` directory if there is one. */
  async #cleanUp(): Promise<void> {
    const [path, parent] = [this.#path, dirname(this.#path)];
    this.#staged = undefined;
    await remove(`${path}.tmp`);
    if (!(await readdir(parent)).includes(`${basename(path)}.new`)) return;
    await syncDirectory(parent);
    await remove(path);
    await retryWhileBusy(() => rename(`${path}.new`, path));
    await syncDirectory(parent);
    const clusterId = this.#identity!.clusterId === 'restored' ? 'restored-2' : 'restored';
    const message =
      `this instance is giving up its data for another cluster, and has kept a copy in ${path}. To recover it, ` +
      `move it to a new path DIR, run \`raft-server storage recover --data DIR --new-cluster-id ${clusterId} --apply\`, ` +
      `and start one instance on DIR with the cluster id ${clusterId} and without ephemeral`;
    /**
     * @event data_set_aside The instance gave up its scratch data for another cluster. If writes are missing, [recover
     * the copy](docs/operations/healing.md#recover-data-that-was-set-aside).
     */
    this.#options.logger('warn', message, { event: 'data_set_aside', path });
  }
}

/**
 * The empty cluster that has displaced the real data may soon be healed or replaced too, which must not erase the copy. So
 * for seven days, that copy is kept if the next one would be smaller, or would be made during healing.
 */
function outranks(earlier: Origin, later: Origin): boolean {
  const isRecent = Date.parse(later.copiedAt) - Date.parse(earlier.copiedAt) < protectedMs;
  return isRecent && !earlier.isHealed && (later.isHealed || later.bytes < earlier.bytes);
}

async function readOrigin(path: string): Promise<Origin | undefined> {
  try {
    return (JSON.parse(await readFile(join(path, originName), 'utf8')) as Origin | null) ?? undefined;
  } catch (error) {
    if (error instanceof SyntaxError || (error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  }
}

function remove(path: string): Promise<void> {
  return retryWhileBusy(() => rm(path, { recursive: true, force: true }));
}

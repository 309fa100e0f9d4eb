import type { Logger } from '@raft/core';
import type { File, Lane } from './file-system.js';
import type { LaneFileSystem } from './lanes.js';

/** Removes files that only waste space. A failure is logged once per file, and does not stop the storage. */
export class Leftovers {
  readonly #fileSystem: LaneFileSystem;
  readonly #logger: Logger;
  readonly #onFailure: () => void;
  readonly #reported = new Set<string>();
  readonly #deferred = new Set<string>();

  constructor(fileSystem: LaneFileSystem, logger: Logger, onFailure: () => void) {
    this.#fileSystem = fileSystem;
    this.#logger = logger;
    this.#onFailure = onFailure;
  }

  get hasDeferred(): boolean {
    return this.#deferred.size > 0;
  }

  /** Resolves with whether the file is gone. */
  async tryRemove(path: string, lane?: Lane): Promise<boolean> {
    try {
      await this.#fileSystem.remove(path, lane);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') {
        const message = `cannot remove obsolete file ${path}: ${(error as Error).message}; will try again later`;
        /**
         * @event storage_cleanup_failed The storage backend could not delete obsolete data. Check the directory's
         * permissions, virus scanners and the disk.
         */
        if (!this.#reported.has(path)) this.#logger('warn', message, { event: 'storage_cleanup_failed', error });
        this.#reported.add(path);
        this.#onFailure();
        return false;
      }
    }
    this.#reported.delete(path);
    return true;
  }

  /** Removes a file now or in a later {@link retry}, so its name must never be used again. */
  async removeEventually(path: string, lane?: Lane): Promise<void> {
    this.#deferred.delete(path);
    if (!(await this.tryRemove(path, lane))) this.#deferred.add(path);
  }

  /** Stops at the first failure, which can be slow. That file moves to the end of the queue. */
  async retry(): Promise<void> {
    for (const path of this.#deferred) {
      await this.removeEventually(path, 'background');
      if (this.#deferred.has(path)) return;
    }
  }
}

/** Creates a temporary file, replacing one that could not be removed earlier. */
export async function createTemporary(fileSystem: LaneFileSystem, path: string): Promise<File> {
  try {
    return await fileSystem.open(path, 'create');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
    await fileSystem.remove(path);
    return fileSystem.open(path, 'create');
  }
}

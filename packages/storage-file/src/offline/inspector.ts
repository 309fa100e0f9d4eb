import { InvalidArgumentError } from '@raft/core';
import type {
  ChangeOptions,
  Entry,
  LogIndex,
  RecoverOptions,
  RecoverPlan,
  RepairPlan,
  StorageInspector,
  StorageRecord,
  StoreIdentity,
  Verification,
} from '@raft/core';
import { checkDirectoryPath } from '@raft/storage-common/internal';
import type { FileSystem } from '../disk/file-system.js';
import { nodeFileSystem, pinPath } from '../disk/node-file-system.js';
import { storageError, withContext } from '../errors.js';
import { changeName } from '../format/layout.js';
import { LogReader } from '../log/log-reader.js';
import { finishChange } from '../start/finish-change.js';
import { checkDirectory, readDirectory } from './directory-content.js';
import type { DirectoryContent } from './directory-content.js';
import { allRecords } from './file-records.js';
import { recover } from './recover.js';
import { repair } from './repair.js';
import { verify } from './verify.js';

const readBytes = 1024 * 1024;

/** @inline */
export interface InspectOptions {
  readonly directory: string;
  /** A file system for fault injection in tests. Defaults to the real file system. */
  readonly fileSystem?: FileSystem;
}

/**
 * Opens a stopped node's data directory for offline tools and completes any interrupted repair or recovery. Throws
 * `StorageError` `RAFT_STORAGE_IN_USE` if the directory is locked, or `RAFT_STORAGE_IO` if it does not contain
 * file storage.
 */
export async function inspectFileStorage(options: InspectOptions): Promise<StorageInspector> {
  const { fileSystem = nodeFileSystem } = options;
  checkDirectoryPath(options.directory);
  const directory = pinPath(options.directory, fileSystem);
  await checkDirectory(fileSystem, directory);
  const release = await withContext(`lock ${directory}`, () => fileSystem.lock(directory, () => {}));
  try {
    const names = await withContext(`list ${directory}`, () => fileSystem.list(directory));
    if (names.includes(changeName)) await finishChange(fileSystem, directory);
    const { store } = await readDirectory(fileSystem, directory);
    return new FileInspector(fileSystem, directory, release, store?.superblock.identity);
  } catch (error) {
    await release();
    throw error;
  }
}

class FileInspector implements StorageInspector {
  readonly #fileSystem: FileSystem;
  readonly #directory: string;
  #release: (() => Promise<void>) | undefined;
  identity: StoreIdentity | undefined;

  constructor(
    fileSystem: FileSystem,
    directory: string,
    release: () => Promise<void>,
    identity: StoreIdentity | undefined,
  ) {
    this.#fileSystem = fileSystem;
    this.#directory = directory;
    this.#release = release;
    this.identity = identity;
  }

  async *records(): AsyncIterable<StorageRecord> {
    try {
      yield* this.#records(await this.#read());
    } catch (error) {
      throw storageError(error, `read ${this.#directory}`);
    }
  }

  #records(content: DirectoryContent): AsyncIterable<StorageRecord> {
    return allRecords(this.#fileSystem, this.#directory, content);
  }

  async *entries(from?: LogIndex): AsyncIterable<Entry> {
    const { log, salt, logCorruption, storeCorruption } = await this.#read();
    const { state, index } = log.builder;
    const reader = new LogReader({ fileSystem: this.#fileSystem, directory: this.#directory, salt, state, index });
    for (let next = from ?? state.firstIndex; next <= state.lastIndex;) {
      const entries = await reader.read(next, state.lastIndex, readBytes);
      yield* entries;
      next += entries.length;
    }
    const corruption = storeCorruption ?? logCorruption;
    if (corruption) throw corruption;
  }

  async verify(): Promise<Verification> {
    const content = await this.#read();
    return withContext(`verify ${this.#directory}`, () => verify(content, this.#records(content)));
  }

  async repair(options: ChangeOptions): Promise<RepairPlan> {
    const content = await this.#read();
    const plan = await withContext(`repair ${this.#directory}`, () =>
      repair(this.#fileSystem, this.#directory, content, options),
    );
    if (plan.applied) this.identity = (await this.#read()).store?.superblock.identity;
    return plan;
  }

  async recover(options: RecoverOptions): Promise<RecoverPlan> {
    const content = await this.#read();
    const plan = await withContext(`recover ${this.#directory}`, () =>
      recover(this.#fileSystem, this.#directory, content, options),
    );
    if (plan.applied) this.identity = plan.after;
    return plan;
  }

  async close(): Promise<void> {
    const release = this.#release;
    this.#release = undefined;
    await release?.();
  }

  #read(): Promise<DirectoryContent> {
    if (this.#release === undefined) throw new InvalidArgumentError(`the inspector for ${this.#directory} is closed`);
    return readDirectory(this.#fileSystem, this.#directory);
  }
}

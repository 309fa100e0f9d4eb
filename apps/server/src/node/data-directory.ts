import { constants } from 'node:fs';
import { access, mkdir, readdir, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { StorageError } from '@raft/core';
import type { Logger } from '@raft/core';
import { syncName } from '@raft/storage-common';
import { prepareScratch, warnIfStalled } from '@raft/storage-common/internal';
import type { ScratchDirectory } from '@raft/storage-common/internal';
import { detectStorage } from '../storages.js';
import { UsageError } from '../usage-error.js';
import type { ServerOptions } from './options.js';

export { SetAside } from '@raft/storage-common/internal';

/** Prepares `--data`. Resolves with its scratch directory if the node is or was `--ephemeral`. Throws {@link UsageError}. */
export function prepareData(options: ServerOptions, logger: Logger): Promise<ScratchDirectory | undefined> {
  return warnIfStalled(options.directory, logger, prepare(options));
}

async function prepare({ directory, discovery, storageName }: ServerOptions): Promise<ScratchDirectory | undefined> {
  await prepareDirectory(directory, storageName);
  const use = { directory, isEphemeral: discovery?.ephemeral === true, option: '--ephemeral' };
  const scratch = await prepareScratch(use).catch((cause: unknown) => {
    throw cause instanceof StorageError ? new UsageError(`--data: ${cause.message}`, { cause }) : cause;
  });
  if (scratch !== undefined) await prepareDirectory(scratch.path, storageName);
  return scratch;
}

/**
 * Creates the `--data` directory and checks that it is writable. Rejects data from another storage backend, because the
 * node would ignore it and start empty. Throws {@link UsageError}.
 */
export async function prepareDirectory(directory: string, storageName: string): Promise<void> {
  let files: string[];
  try {
    await makeDirectory(directory);
    await access(directory, constants.R_OK | constants.W_OK | constants.X_OK);
    files = await readdir(directory);
  } catch (error) {
    throw new UsageError(`--data ${directory} ${await explain(directory, error as NodeJS.ErrnoException)}`);
  }
  const found = detectStorage(files);
  if (found === undefined || found === storageName) return;
  throw new UsageError(
    `--data ${directory} contains data for --storage ${found}, not ${storageName}; use that backend, or another directory`,
  );
}

/**
 * Durably creates a directory and its parents. Unlike Node's recursive mkdir, it does not loop forever if the file
 * system reports ENOENT under an existing parent. The path is not normalized, because `..` may follow a symbolic link.
 */
export async function makeDirectory(path: string): Promise<void> {
  const make = async (): Promise<void> => {
    try {
      await mkdir(path, { mode: 0o700 });
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'EEXIST' && (await stat(path)).isDirectory()) return;
      throw error;
    }
    await syncName(path);
  };
  try {
    await make();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT' || dirname(path) === path) throw error;
    await makeDirectory(dirname(path));
    await make();
  }
}

async function explain(directory: string, error: NodeJS.ErrnoException): Promise<string> {
  const found = await stat(directory).catch(() => undefined);
  if (found !== undefined && !found.isDirectory()) return 'is a file, not a directory';
  if (found !== undefined)
    return `is not writable by this user (${error.code}); fix its permissions, or choose another directory`;
  return `cannot be created (${error.code}); create it manually, or choose another directory`;
}

import { existsSync } from 'node:fs';
import { sep } from 'node:path';
import { RaftError } from '@raft/core';
import type { StorageInspector } from '@raft/core';
import { UsageError } from '../usage-error.js';
import { diff } from './diff.js';
import { dump, verify } from './inspect.js';
import { recover, repair } from './repair.js';
import { openStorage } from './open.js';
import type { Print, StorageOptions } from './options.js';
import { findOtherOwner, restoreOwner } from './ownership.js';
import type { Owner } from './ownership.js';

/**
 * Runs the command and returns its exit code. Throws {@link UsageError}, and {@link RaftError} for failures of the
 * storage.
 */
export async function runStorage(options: StorageOptions, print: Print): Promise<number> {
  const opened: StorageInspector[] = [];
  const backup = options.apply && !existsSync(options.copyTo) ? options.copyTo : undefined;
  const owners = new Map<string, Owner>();
  const restoreOwners = async (): Promise<void> => {
    for (const [directory, owner] of owners) {
      if (existsSync(directory)) await restoreOwner(directory, owner, directory === backup);
    }
  };
  const open = async (directory: string): Promise<StorageInspector> => {
    const owner = await findOtherOwner(directory);
    if (owner !== undefined) {
      owners.set(directory, owner);
      // The server must also be able to open files that are restored from the backup.
      if (backup !== undefined) owners.set(backup, owner);
    }
    const inspector = await openStorage(directory, options);
    opened.push(inspector);
    // Do not wait until the end, which a long dump that is stopped with Ctrl-C never reaches.
    await restoreOwners();
    return inspector;
  };
  try {
    return await perform(options, open, print);
  } catch (error) {
    const isUsage = error instanceof RaftError && error.code === 'RAFT_INVALID_ARGUMENT';
    throw isUsage ? new UsageError(error.message, { cause: error }) : explainCopy(error, options.copyTo);
  } finally {
    try {
      for (const inspector of opened) await inspector.close();
    } finally {
      await restoreOwners();
    }
  }
}

/** The copy is next to the data by default, but a server's user often cannot write to a parent such as /var/lib. */
function explainCopy(error: unknown, copyTo: string): unknown {
  if (!(error instanceof RaftError)) return error;
  const { path, dest = path } = Object(error.cause) as { path?: string; dest?: string };
  // The failed path is the copy, one of its files, or a parent that had to be created.
  const isInCopy = dest?.startsWith(copyTo + sep) === true || (copyTo + sep).startsWith(`${dest}${sep}`);
  if (isInCopy) error.message += '; to back up the original files elsewhere, pass --copy-to with a new directory';
  return error;
}

async function perform(
  options: StorageOptions,
  open: (directory: string) => Promise<StorageInspector>,
  print: Print,
): Promise<number> {
  const inspector = await open(options.directory);
  switch (options.command) {
    case 'dump':
      return dump(inspector, options, print);
    case 'verify':
      return verify(inspector, options, print);
    case 'diff':
      if (options.other === options.directory) throw new UsageError(`cannot compare ${options.directory} with itself`);
      return diff(inspector, await open(options.other), options, print);
    case 'repair':
      return repair(inspector, options, print);
    case 'recover':
      return recover(inspector, options, print);
  }
}

import { readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { shellQuote } from '@raft/cli/internal';
import { detectStorage } from '../storages.js';
import type { ServerOptions } from './options.js';
import { UsageError } from '../usage-error.js';

/** Marks the data of a node that bootstrapped its cluster. Nothing else distinguishes it from a node that joined. */
export const markName = 'FOUNDED';

type Options = Pick<ServerOptions, 'id' | 'clusterId' | 'peers' | 'directory'> &
  Partial<Pick<ServerOptions, 'discovery'>>;

export async function hasData(directory: string): Promise<boolean> {
  // Another check reports a directory that is missing or unreadable.
  return detectStorage(await readdir(directory).catch(() => [])) !== undefined;
}

/**
 * Returns whether the directory contains data from a previous run. Throws {@link UsageError} if `--join` is used on a
 * node that bootstrapped a cluster, because the node would resume in that cluster instead of joining another. A node
 * that was added with `--join` may always be restarted with that flag.
 */
export async function checkEarlierData({
  id,
  clusterId,
  peers,
  directory,
  discovery,
}: Options): Promise<'none' | 'some'> {
  if (directory === '') return 'none';
  const path = join(directory, markName);
  if (!(await hasData(directory))) {
    // Remove a stale marker left over from deleted data.
    await rm(path, { force: true }).catch(() => undefined);
    return 'none';
  }
  const members = await readFile(path, 'utf8').catch(() => undefined);
  if (peers !== undefined || discovery !== undefined || members === undefined) return 'some';
  throw new UsageError(
    `cannot use --join: ${directory} contains the data of node ${id} of cluster ${clusterId}, which was bootstrapped with --peers ${shellQuote(members.trim())}; ` +
      'use --peers to resume in that cluster, or an empty directory to join another',
  );
}

/** Call this after the storage backend has created its files, because the backend requires an empty directory. */
export async function writeFoundedMark({ peers, directory }: Options): Promise<void> {
  if (directory === '' || peers === undefined) return;
  await writeFile(join(directory, markName), `${[...peers].map(([id, address]) => `${id}=${address}`).join(',')}\n`);
}

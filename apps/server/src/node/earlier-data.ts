import { readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { NodeStatus } from '@raft/core';
import { shellQuote } from '@raft/cli/internal';
import { detectStorage } from '../storages.js';
import type { ServerOptions } from './options.js';
import { UsageError } from '../usage-error.js';

/** Marks the data of a node that bootstrapped its cluster. Nothing else distinguishes it from a node that joined. */
const markName = 'FOUNDED';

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
  if (directory !== '' && peers !== undefined) await writeFile(join(directory, markName), `${listMembers(peers)}\n`);
}

/** Returns a log message and its fields if the flags disagree with the stored membership, or undefined. */
export function describeFlagMismatch(
  { peers }: Pick<Options, 'peers'>,
  { membership, removed }: Pick<NodeStatus, 'membership' | 'removed'>,
): readonly [message: string, fields: Readonly<Record<string, unknown>>] | undefined {
  const ids = [...new Set([...membership.voters, ...membership.outgoing, ...membership.learners])].toSorted();
  if (ids.length === 0) return undefined;
  const members = listMembers(ids.map((id) => [id, membership.addresses[id] ?? '']));
  if (peers === undefined) {
    return removed
      ? ['--join: this node was removed from the cluster and is waiting to be added again', { membership: members }]
      : [
          '--join: resuming in the cluster that the stored data belongs to; joining another cluster requires an empty directory',
          { membership: members },
        ];
  }
  const given = listMembers([...peers].toSorted(([a], [b]) => (a < b ? -1 : 1)));
  if (given === members) return undefined;
  const why = [...peers.keys()].toSorted().join() === ids.join() ? 'has different addresses than' : 'differs from';
  return [
    `--peers ${why} the stored membership; the stored membership determines the members, and its addresses are tried first`,
    { membership: members, peers: given },
  ];
}

function listMembers(members: Iterable<readonly [id: string, address: string]>): string {
  return [...members].map(([id, address]) => `${id}=${address}`).join(',');
}

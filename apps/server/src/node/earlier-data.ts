import { readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { NodeStatus } from '@raft/core';
import { detectStorage } from '../storages.js';
import type { ServerOptions } from './options.js';
import { UsageError } from '../usage-error.js';

/** Marks the data of a node that started its cluster: nothing else distinguishes it from a node that was added. */
const markName = 'FOUNDED';

type Options = Pick<ServerOptions, 'id' | 'clusterId' | 'peers' | 'directory'>;

export async function hasData(directory: string): Promise<boolean> {
  // Another check reports a directory that is missing or unreadable.
  return detectStorage(await readdir(directory).catch(() => [])) !== undefined;
}

/**
 * Returns whether the directory has data of an earlier start. Throws {@link UsageError} if `--join` was given and the
 * node started a cluster before: it would continue in that cluster and join no other. A node that was added with
 * `--join` is restarted with it every time.
 */
export async function checkEarlierData({ id, clusterId, peers, directory }: Options): Promise<'none' | 'some'> {
  if (directory === '') return 'none';
  const path = join(directory, markName);
  if (!(await hasData(directory))) {
    // Remove a stale marker left over from deleted data.
    await rm(path, { force: true }).catch(() => undefined);
    return 'none';
  }
  const members = await readFile(path, 'utf8').catch(() => undefined);
  if (peers !== undefined || members === undefined) return 'some';
  throw new UsageError(
    `--join: ${directory} has the data of node ${id} of cluster ${clusterId}, which began with --peers ${members.trim()}: ` +
      'start it with --peers to go on there, or begin anew with another directory or this one emptied',
  );
}

/** Call this after the storage backend has created its files, because the backend requires an empty directory. */
export async function writeFoundedMark({ peers, directory }: Options): Promise<void> {
  if (directory !== '' && peers !== undefined) await writeFile(join(directory, markName), `${listMembers(peers)}\n`);
}

/** Returns a remark about flags that differ from the data, as a message and its fields; undefined if there is none. */
export function describeFlagMismatch(
  { peers }: Pick<Options, 'peers'>,
  { membership, removed }: Pick<NodeStatus, 'membership' | 'removed'>,
): readonly [message: string, fields: Readonly<Record<string, unknown>>] | undefined {
  const ids = [...new Set([...membership.voters, ...membership.outgoing, ...membership.learners])].toSorted();
  if (ids.length === 0) return undefined;
  const members = listMembers(ids.map((id) => [id, membership.addresses[id] ?? '']));
  if (peers === undefined) {
    return removed
      ? ['--join: the cluster has removed this node, which waits to be added to it again', { membership: members }]
      : [
          '--join: the node goes on in the cluster that its data are from; another takes it with an empty directory only',
          { membership: members },
        ];
  }
  const given = listMembers([...peers].toSorted(([a], [b]) => (a < b ? -1 : 1)));
  if (given === members) return undefined;
  const why = [...peers.keys()].toSorted().join() === ids.join() ? 'gives other addresses than' : 'is not';
  return [
    `--peers ${why} the membership that the data hold: the membership says who takes part, and its addresses are tried first`,
    { membership: members, peers: given },
  ];
}

function listMembers(members: Iterable<readonly [id: string, address: string]>): string {
  return [...members].map(([id, address]) => `${id}=${address}`).join(',');
}

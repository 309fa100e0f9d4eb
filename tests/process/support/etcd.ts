import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { tokenLine } from '../../../apps/server/src/auth/tokens.js';
import { freeBasePort } from '../../support/ports.js';
import { ServerCluster } from './cluster.js';

export interface EtcdServers {
  readonly cluster: ServerCluster;
  /** The address of each node's etcd port, in the order of `cluster.ids`. */
  readonly endpoints: readonly string[];
  endpoint(id: string): string;
  /** Starts a node again after it was killed. */
  restart(id: string): void;
  /** Kills the servers and deletes their data. */
  close(): Promise<void>;
}

export interface EtcdServersOptions {
  readonly flags?: readonly string[];
  /** Makes the servers require this token, which is named `example` and may write. */
  readonly token?: string;
}

/** Starts three servers with `--etcd-listen`, and waits until all of them have caught up with a leader. */
export async function startEtcdServers({ flags = [], token }: EtcdServersOptions = {}): Promise<EtcdServers> {
  const directory = await mkdtemp(join(tmpdir(), 'raft-etcd-'));
  const tokens = join(directory, 'tokens');
  if (token !== undefined) await writeFile(tokens, tokenLine('example', 'write', token));
  const basePort = await freeBasePort();
  const cluster = new ServerCluster({
    transport: 'tcp',
    storage: 'simplefile',
    directory,
    basePort,
    // etcd's clients do not retry a write that an election interrupts, so a busy machine must not cause one.
    flags: ['--election-timeout', '1500ms-2500ms', ...flags, ...(token === undefined ? [] : ['--auth-tokens', tokens])],
    ...(token === undefined ? {} : { token }),
  });
  const endpoint = (id: string): string => `127.0.0.1:${basePort + 5 + cluster.ids.indexOf(id)}`;
  const start = (id: string): void => void cluster.start(id, undefined, ['--etcd-listen', endpoint(id)]);
  const close = async (): Promise<void> => {
    await cluster.killAll();
    await rm(directory, { recursive: true, force: true });
  };
  try {
    for (const id of cluster.ids) start(id);
    await cluster.leader(50_000);
    await cluster.converged();
  } catch (error) {
    await close();
    throw error;
  }
  return { cluster, endpoints: cluster.ids.map(endpoint), endpoint, restart: start, close };
}

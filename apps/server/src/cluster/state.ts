import { readFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { retryWhileBusy } from '@raft/storage-common/internal';
import type { TlsFlag } from '@raft/cli/internal';
import { UsageError } from '../usage-error.js';
import { isRunning } from './process-identity.js';
import type { ProcessIdentity } from './process-identity.js';
import { contact } from './stop-socket.js';

/** The content of `cluster.json`: the layout of the cluster, and its processes. `raft-client` reads it too. */
export interface ClusterState {
  readonly version: 1;
  readonly clusterId: string;
  readonly transport: string;
  readonly storage: string;
  /** The process that supervises the nodes; absent in the background. */
  readonly supervisor?: ProcessIdentity;
  /** The certificates for clients; absent for a cluster without TLS. */
  readonly tls?: TlsFlagValues;
  readonly nodes: readonly NodeState[];
}

/** File paths, keyed by the corresponding `raft-server` and `raft-client` flag. */
export type TlsFlagValues = Readonly<Record<TlsFlag, string>>;

export interface NodeState {
  readonly id: string;
  /** `host:port` for peers and clients. */
  readonly address: string;
  /** `host:port` of its dashboard. */
  readonly http: string;
  /** Absent once the node was stopped. */
  readonly process?: ProcessIdentity;
}

export function stateFile(directory: string): string {
  return join(directory, 'cluster.json');
}

/** Returns undefined if the file does not exist. Throws {@link UsageError} if it is invalid. */
export async function readState(directory: string): Promise<ClusterState | undefined> {
  const file = stateFile(directory);
  let text: string;
  try {
    text = await readFile(file, 'utf8');
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT') return undefined;
    throw new UsageError(`cannot read ${file} (${code}); fix its permissions, or choose another --data`);
  }
  try {
    const state = JSON.parse(text) as ClusterState;
    if (state.version === 1 && Array.isArray(state.nodes)) return state;
  } catch {
    // Reported below, like other invalid content.
  }
  throw new UsageError(`${file} is not a valid cluster state file; remove it, or choose another --data`);
}

/** Replaces the file atomically, because other programs may read it at any time. */
export async function writeState(directory: string, state: ClusterState): Promise<void> {
  const file = stateFile(directory);
  await writeFile(`${file}.new`, `${JSON.stringify(state, undefined, 2)}\n`);
  await retryWhileBusy(() => rename(`${file}.new`, file));
}

/** Returns the state without its processes. */
export function withoutProcesses(state: ClusterState): ClusterState {
  const { supervisor: _supervisor, ...rest } = state;
  return { ...rest, nodes: state.nodes.map(({ id, address, http }) => ({ id, address, http })) };
}

export async function runningProcesses(state: ClusterState): Promise<ProcessIdentity[]> {
  return stillRunning(state.nodes.flatMap((node) => node.process ?? []));
}

export async function stillRunning(processes: readonly ProcessIdentity[]): Promise<ProcessIdentity[]> {
  const running = await Promise.all(
    processes.map(async (known) => (known.socket === undefined ? isRunning(known) : contact(known.socket))),
  );
  return processes.filter((_, at) => running[at]);
}

import type { App, AppStateMachine } from './app/types.js';
import { copyOptions } from './copy-options.js';
import type { ClusterConnection, ConnectOptions } from './connection.js';

/**
 * Creates a client of a cluster, without a replica, files or a port. It connects on the first call, so the cluster does
 * not have to be running yet. Throws `InvalidArgumentError`.
 *
 * @example
 * ```ts
 * import { connectCluster } from '@raft/embedded';
 *
 * const cluster = await connectCluster({ discover: 'app.internal:7001', token: process.env['RAFT_TOKEN'] });
 * await cluster.kv.set('flags/beta', 'on');
 * await cluster.close();
 * ```
 */
export function connectCluster<Machine extends AppStateMachine>(
  options: ConnectOptions & { readonly stateMachine: Machine },
): Promise<ClusterConnection & { readonly app: App<Machine> }>;
export function connectCluster(options: ConnectOptions): Promise<ClusterConnection>;
export async function connectCluster(options: ConnectOptions): Promise<ClusterConnection> {
  const copy = copyOptions(options);
  return (await import('./open-connection.js')).openConnection(copy);
}

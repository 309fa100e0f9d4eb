import { copyOptions } from './copy-options.js';
import type { ClusterConnection, ConnectOptions } from './connection.js';

/**
 * Creates a client of a cluster, without a replica, files or a port. It connects on the first call, so the cluster does
 * not have to be running yet. Throws `InvalidArgumentError`.
 */
export async function connectCluster(options: ConnectOptions): Promise<ClusterConnection> {
  const copy = copyOptions(options);
  return (await import('./open-connection.js')).openConnection(copy);
}

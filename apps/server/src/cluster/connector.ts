import { silent } from '@raft/core';
import type { Connector } from '@raft/core';
import { openTlsFiles, readTlsFlags } from '@raft/cli';
import type { TlsFiles } from '@raft/cli';
import { chooseTransport } from '../transports.js';
import type { ClusterState } from './state.js';

export interface ClusterConnector {
  readonly connector: Connector;
  /** The connector's certificates, for a caller that runs long enough to watch them. */
  readonly certificates: TlsFiles | undefined;
}

/** Reaches the nodes as any client does. Throws {@link UsageError}. */
export async function connectorFor({ transport, clusterId, tls }: ClusterState): Promise<ClusterConnector> {
  const files = tls && readTlsFlags((flag) => ({ name: `--${flag}`, path: tls[flag] }));
  const certificates = files && (await openTlsFiles(files));
  const options = { clusterId, logger: silent, ...(certificates && { tls: certificates }) };
  const connector = await chooseTransport(transport, '--transport').connector?.(options);
  if (connector === undefined) throw new Error(`no client for ${transport}`);
  return { connector, certificates };
}

import { silent } from '@raft/core';
import type { Connector } from '@raft/core';
import { openTlsFiles, readTlsFlags } from '@raft/cli/internal';
import type { TlsFiles } from '@raft/cli/internal';
import { transportNames, transports } from '../transports.js';
import { UsageError } from '../usage-error.js';
import type { ClusterState } from './state.js';

export interface ClusterConnector {
  readonly connector: Connector;
  /** The connector's certificates, for a caller that runs long enough to watch them. */
  readonly certificates: TlsFiles | undefined;
}

/** Creates an ordinary client connector for the cluster's nodes. Throws {@link UsageError}. */
export async function connectorFor({ transport, clusterId, tls }: ClusterState): Promise<ClusterConnector> {
  const files = tls && readTlsFlags((flag) => ({ name: `--${flag}`, path: tls[flag] }));
  const certificates = files && (await openTlsFiles(files));
  const options = { clusterId, logger: silent, ...(certificates && { tls: certificates.config }) };
  const name = transportNames.find((one) => one === transport);
  const connector = name && (await transports[name].connector?.(options));
  if (connector === undefined) throw new UsageError(`cannot connect over transport ${JSON.stringify(transport)}`);
  return { connector, certificates };
}

import type { Connector, Logger, NodeId } from '@raft/core';
import { KvClient } from '@raft/kv';
import { localAddress } from './local-connector.js';

/** Creates `cluster.kv` on a connector that reaches this instance's member at {@link localAddress}. */
export function localKv(
  id: NodeId,
  connector: Connector,
  token: string | undefined,
  logger: Logger,
  owner: string,
): KvClient {
  return new KvClient({ peers: { [id]: localAddress }, connector, token, refreshMs: 0, logger, owner });
}

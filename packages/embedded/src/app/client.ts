import type { Connector, Logger, NodeId } from '@raft/core';
import { codecsOf } from '@raft/member/internal';
import { connect } from '@raft/service';
import type { Client } from '@raft/service';
import { localAddress } from '../local-connector.js';
import { instanceOf } from './instance.js';
import type { AppStateMachine } from './types.js';

type AnyClient = Client<unknown, unknown, unknown, unknown>;

export interface LocalApp {
  /** `cluster.app`. Its methods can be destructured. */
  readonly app: Pick<AnyClient, 'propose' | 'read'>;
  /** Dispose of it before the node stops, or close it if the node has failed. */
  readonly client: AnyClient;
}

/**
 * Validates `stateMachine`, and returns a function that builds `cluster.app` on any connector to the node. Only the
 * codecs of `stateMachine` are used.
 */
export function appClient(
  stateMachine: AppStateMachine,
): (id: NodeId, connector: Connector, token: string, logger: Logger) => LocalApp {
  const codecs = codecsOf(instanceOf(stateMachine));
  return (id, connector, token, logger) => {
    const client = connect({
      stateMachine: codecs,
      peers: { [id]: localAddress },
      connector,
      token,
      refreshMs: 0,
      logger,
    });
    return { app: { propose: client.propose.bind(client), read: client.read.bind(client) }, client };
  };
}

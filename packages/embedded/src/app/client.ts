import type { Connector, Logger, NodeId } from '@raft/core';
import { codecsOf } from '@raft/member/internal';
import { connect } from '@raft/service';
import type { Client, ClientOptions } from '@raft/service';
import { localAddress } from '../local-connector.js';
import { instanceOf } from './instance.js';
import type { AppStateMachine } from './types.js';

type AnyClient = Client<unknown, unknown, unknown, unknown>;

export interface AppClient {
  /** `cluster.app`. Its methods can be destructured. */
  readonly app: Pick<AnyClient, 'propose' | 'read' | 'subscribe'>;
  /** Dispose of it before the node stops, or close it if the node has failed. */
  readonly client: AnyClient;
}

/**
 * Validates `stateMachine`, and returns a function that builds `cluster.app` on any connector to the node. Only the
 * codecs of `stateMachine` are used.
 */
export function appClient(
  stateMachine: AppStateMachine,
): (id: NodeId, connector: Connector, token: string, logger: Logger) => AppClient {
  const codecs = codecsOf(instanceOf(stateMachine));
  return (id, connector, token, logger) =>
    appOf(connect({ stateMachine: codecs, peers: { [id]: localAddress }, connector, token, refreshMs: 0, logger }));
}

/** Builds the `app` of `connectCluster`. */
export function remoteAppClient(stateMachine: AppStateMachine, options: ClientOptions): AppClient {
  return appOf(connect({ ...options, stateMachine: codecsOf(instanceOf(stateMachine)) }));
}

function appOf(client: AnyClient): AppClient {
  const app = {
    propose: client.propose.bind(client),
    read: client.read.bind(client),
    subscribe: client.subscribe.bind(client),
  };
  return { app, client };
}

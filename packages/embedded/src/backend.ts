import type { Connector, NodeId, RaftError } from '@raft/core';
import { localConnector } from './local-connector.js';
import type { EmbeddedNode, LocalMember } from './member.js';

/** The cluster object's interface to its member, which may run in a worker thread or in another process. */
export interface Backend {
  readonly id: NodeId;
  /** Undefined with `shared` or `thread`. */
  readonly node?: EmbeddedNode;
  /** With `shared`, returns the node while this process hosts it. */
  hostedNode?(): EmbeddedNode | undefined;
  readonly connector: Connector;
  readonly token: string;
  readonly whileLeader: EmbeddedNode['whileLeader'];
  onFatal(listener: (error: RaftError) => void): void;
  /** Called when `close` begins, while the clients still need the node. Never rejects. */
  beginClose?(): Promise<void>;
  /** Called once the `whileLeader` jobs have stopped. The node keeps serving the clients. */
  beginHandOver(leave: boolean): void;
  ready(timeoutMs: number, signal: AbortSignal | undefined): Promise<void>;
  /** Serves `monitor(cluster)`. The request and the response are JSON data that only `@raft/monitor` interprets. */
  inspect(request: unknown, signal?: AbortSignal): Promise<unknown>;
  /** Call it once, after closing the clients. */
  stop(leave: boolean): Promise<void>;
}

export function ownBackend(member: LocalMember): Backend {
  const { node } = member;
  return {
    id: node.id,
    node,
    connector: localConnector(member.handler),
    token: member.localToken,
    whileLeader: (...args) => node.whileLeader(...args),
    onFatal: (listener) => void node.on('fatal', ({ error }) => listener(error)),
    ready: (timeoutMs, signal) => member.ready({ timeoutMs, signal }),
    inspect: member.inspect,
    beginHandOver: (leave) => member.handover.begin(leave),
    stop: (leave) => member.stop({ leave }),
  };
}

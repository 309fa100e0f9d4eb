import type { Channel, NodeId, RaftError } from '@raft/core';
import type { WorkerState } from './protocol.js';

export interface RoleEnd {
  /** Another process was chosen as the next host. */
  readonly shouldDefer: boolean;
  /** The node failed in this process. */
  readonly error?: RaftError;
}

/** A process is either the host, which runs the node, or a guest, which is connected to the host. */
export interface Role {
  readonly nodeId: NodeId;
  /** Resolves when the process should call {@link release} and find a new role. */
  readonly ended: Promise<RoleEnd>;
  /** Opens a channel to the node. */
  connect(): Channel;
  /** Resolves once the host knows the state, or is gone. */
  update(state: WorkerState): Promise<void>;
  ready(timeoutMs: number, signal: AbortSignal | undefined): Promise<void>;
  inspect(request: unknown, signal: AbortSignal | undefined): Promise<unknown>;
  /** Gives up the role, so that the member can continue under another host. */
  release(): Promise<void>;
  /** Gives up the role because this process is closing. The last process stops the member, and gets true. */
  close(leave: boolean): Promise<boolean>;
}

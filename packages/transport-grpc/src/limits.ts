import { InvalidArgumentError } from '@raft/core';
import type { ConnectionLimits } from '@raft/net';
import { resolveLimits } from '@raft/net/internal';
import type { Limits } from '@raft/net/internal';

/** Sizes are in bytes and times are in milliseconds. */
export interface GrpcLimits extends ConnectionLimits {
  /**
   * Maximum size of a gRPC message: a peer envelope, a batch of requests or responses, or a unary request or response.
   * This node and its peers fit their batches to it, and reject a command that cannot reach a quorum. Default 64 MiB.
   */
  readonly maxMessageBytes?: number;
  /**
   * Maximum total size of a call's header names and values. Exceeding it closes the connection. The default and the
   * maximum are 65,535.
   */
  readonly maxHeaderBytes?: number;
  /**
   * Maximum bytes of unread responses per client. Exceeding it closes the connection. Default 64 MiB.
   *
   * Unary methods have no backpressure, so beyond this limit, their responses of over 4 KiB are replaced with errors.
   */
  readonly maxClientReplyBytes?: number;
}

export type ResolvedLimits = Limits & Required<GrpcLimits>;

/** Maximum concurrent streams per connection, including unary calls. */
export const maxStreams = 1024;

const MiB = 1024 * 1024;

/** Throws {@link InvalidArgumentError} for a limit that is not a positive number. */
export function withDefaults(limits: GrpcLimits = {}): ResolvedLimits {
  const own = { maxMessageBytes: 64 * MiB, maxHeaderBytes: 65_535, maxClientReplyBytes: 64 * MiB };
  const all = resolveLimits({ ...own, ...limits }, 'maxMessageBytes');
  // The gRPC length prefix is 32 bits wide, and Node.js limits buffer sizes as well.
  if (all.maxMessageBytes > 0x7fff_ffff) throw new InvalidArgumentError('maxMessageBytes must be less than 2 GiB');
  return all;
}

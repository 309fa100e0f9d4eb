import { InvalidArgumentError } from '@raft/core';
import type { ConnectionLimits } from '@raft/net';
import { resolveLimits } from '@raft/net/internal';
import type { Limits } from '@raft/net/internal';

/** Sizes in bytes, times in milliseconds. */
export interface GrpcLimits extends ConnectionLimits {
  /**
   * One gRPC message: an envelope of peers, a batch of requests or answers, a unary request or answer. Default 64 MiB.
   */
  readonly maxMessageBytes?: number;
  /** Names and values of the headers of one call; beyond this the connection is closed. Default and most 65,535. */
  readonly maxHeaderBytes?: number;
  /** Bytes of answers that one client has not read; beyond this its connection is closed. Default 64 MiB. */
  readonly maxClientReplyBytes?: number;
}

export type ResolvedLimits = Limits & Required<GrpcLimits>;

const MiB = 1024 * 1024;

/** Throws {@link InvalidArgumentError} for a limit that is not a positive number. */
export function withDefaults(limits: GrpcLimits = {}): ResolvedLimits {
  const own = { maxMessageBytes: 64 * MiB, maxHeaderBytes: 65_535, maxClientReplyBytes: 64 * MiB };
  const all = resolveLimits({ ...own, ...limits }, 'maxMessageBytes');
  // The length in a gRPC message's header has 32 bits, and Node.js has no larger buffer.
  if (all.maxMessageBytes > 0x7fff_ffff) throw new InvalidArgumentError('maxMessageBytes is beyond 2 GiB: give less');
  return all;
}

import { InvalidArgumentError } from '@raft/core';
import type { ConnectionLimits } from '@raft/net';
import { resolveLimits } from '@raft/net/internal';
import type { Limits } from '@raft/net/internal';
import { maxHelloBytes } from './frame.js';

/** Sizes are in bytes and times are in milliseconds. */
export interface TcpLimits extends ConnectionLimits {
  /**
   * Maximum payload size of a frame, and so of a message or request. Larger ones are rejected, and receiving one closes
   * the connection. This node and its peers fit their batches to it, and reject a command that cannot reach a quorum.
   * Default 64 MiB.
   */
  readonly maxFrameBytes?: number;
  /** Maximum handshake size that a server accepts. A larger handshake closes the connection. Default 4096. */
  readonly maxHeaderBytes?: number;
  /** Maximum bytes of unread responses per client. Further responses are replaced by an error. Default 256 MiB. */
  readonly maxClientReplyBytes?: number;
}

export type ResolvedLimits = Limits & Required<TcpLimits>;

const MiB = 1024 * 1024;

/** Throws {@link InvalidArgumentError} for a limit that is not a positive number. */
export function withDefaults(limits: TcpLimits = {}): ResolvedLimits {
  const own = { maxFrameBytes: 64 * MiB, maxHeaderBytes: maxHelloBytes, maxClientReplyBytes: 256 * MiB };
  const all = resolveLimits({ ...own, ...limits }, 'maxFrameBytes');
  // The length field in the frame header is 32 bits wide.
  if (all.maxFrameBytes > 0xffff_ffff) throw new InvalidArgumentError('maxFrameBytes must be less than 4 GiB');
  return all;
}

import { InvalidArgumentError } from '@raft/core';
import type { ConnectionLimits } from '@raft/net';
import { resolveLimits } from '@raft/net/internal';
import type { Limits } from '@raft/net/internal';
import { maxHelloBytes } from './frame.js';

/** Sizes in bytes, times in milliseconds. */
export interface TcpLimits extends ConnectionLimits {
  /** Payload of one frame, and therefore of one message and one request. Longer ones are rejected. Default 64 MiB. */
  readonly maxFrameBytes?: number;
  /** The handshake that a server accepts; beyond this the connection is closed. Default 4096. */
  readonly maxHeaderBytes?: number;
  /**
   * Bytes of answers that wait for one client to read them; further answers are replaced by an error. Default 256 MiB.
   */
  readonly maxClientReplyBytes?: number;
}

export type ResolvedLimits = Limits & Required<TcpLimits>;

const MiB = 1024 * 1024;

/** Throws {@link InvalidArgumentError} for a limit that is not a positive number. */
export function withDefaults(limits: TcpLimits = {}): ResolvedLimits {
  const own = { maxFrameBytes: 64 * MiB, maxHeaderBytes: maxHelloBytes, maxClientReplyBytes: 256 * MiB };
  const all = resolveLimits({ ...own, ...limits }, 'maxFrameBytes');
  // The length in the frame's header has 32 bits.
  if (all.maxFrameBytes > 0xffff_ffff) throw new InvalidArgumentError('maxFrameBytes is beyond 4 GiB: give less');
  return all;
}

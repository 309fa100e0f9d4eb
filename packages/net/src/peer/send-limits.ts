import { messageBytes } from '@raft/core/internal';
import type { Message, NodeId, SendLimits } from '@raft/core';
import { envelopeBytes } from '@raft/proto/internal';
import type { PeerLimits } from '../limits.js';

/** `acceptedBytes` returns the largest envelope that a peer accepts, or Infinity if that is unknown. */
export function sendLimitsOf(limits: PeerLimits, acceptedBytes: (peer: NodeId) => number): SendLimits {
  return {
    maxQueuedBytes: limits.maxQueuedBytes,
    maxMessageBytes: (peer) => Math.min(limits.maxQueuedBytes, limits.maxEnvelopeBytes, acceptedBytes(peer)),
    validateSize: (group, message) =>
      validateEnvelopeSize(envelopeBytes(group, message), message, limits, acceptedBytes(message.to)) ??
      validateQueuedSize(messageBytes(message), message, limits),
  };
}

/** Describes the lower of the sender's and the receiver's limit, if an envelope of `bytes` exceeds it. */
export function validateEnvelopeSize(
  bytes: number,
  { from, to }: Message,
  { maxEnvelopeBytes, maxEnvelopeName }: PeerLimits,
  acceptedBytes: number,
): string | undefined {
  const limit = Math.min(maxEnvelopeBytes, acceptedBytes);
  return bytes > limit ? describe(bytes, maxEnvelopeName, limit, limit < maxEnvelopeBytes ? to : from) : undefined;
}

/** Describes the queue limit, if a message of `bytes` exceeds it alone. */
export function validateQueuedSize(bytes: number, { from }: Message, limits: PeerLimits): string | undefined {
  return bytes > limits.maxQueuedBytes ? describe(bytes, 'maxQueuedBytes', limits.maxQueuedBytes, from) : undefined;
}

function describe(bytes: number, option: string, limit: number, node: NodeId): string {
  return `an envelope of ${bytes} bytes is too large; raise ${option} (${limit} on node ${node})`;
}

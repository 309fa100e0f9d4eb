import { type CallOptions, ChannelError, type Connector, NotLeaderError, UnknownOutcomeError } from '@raft/core';
import { calleeTimeoutMs } from '@raft/core/internal';
import { DecodeError, kvV1 } from '@raft/proto';
import { decodeMessage } from '@raft/proto/internal';
import { errorFrom } from '../wire/errors.js';
import { serializedRequest } from '../wire/request.js';
import type { ResponseBody } from '../wire/response.js';
import type { ServiceContext } from './context.js';

interface SerializedRequest {
  readonly tag: number;
  /** The request is not safe to retry. */
  readonly isChange: boolean;
  readonly body: Uint8Array;
  /** The requesting client's token. */
  readonly token: string | undefined;
}

/** Milliseconds between two attempts to find a leader. */
const retryMs = 50;

/**
 * Runs a request on the leader: calls `perform` if this node is the leader, and otherwise relays the request to the
 * leader's server. Retries until the deadline during an election. Throws the leader's error,
 * {@link NotLeaderError}, {@link ChannelError}, or {@link UnknownOutcomeError} if the response to a change was lost.
 */
export async function performAtLeader(
  { node, clock, role }: Pick<ServiceContext, 'node' | 'clock' | 'role'>,
  connector: Connector,
  request: SerializedRequest,
  { timeoutMs = 5000, signal }: CallOptions,
  perform: (options: CallOptions) => Promise<ResponseBody>,
): Promise<ResponseBody> {
  const deadline = clock.now() + timeoutMs;
  for (;;) {
    role.checkHasCluster();
    const options = { timeoutMs: Math.max(1, deadline - clock.now()), signal };
    const { id, leaderId, membership } = node.status();
    const address = membership.addresses[leaderId ?? ''];
    try {
      if (leaderId === id) return await perform(options);
      if (address === undefined) throw new NotLeaderError(leaderId, undefined);
      return await forward(connector, address, request, options);
    } catch (error) {
      const isUndone = error instanceof NotLeaderError || (error instanceof ChannelError && error.delivered === 'no');
      if (!isUndone || signal?.aborted === true || clock.now() + retryMs >= deadline) throw error;
      await new Promise<void>((resolve) => void clock.setTimer(clock.now() + retryMs, resolve));
    }
  }
}

async function forward(
  connector: Connector,
  address: string,
  { tag, isChange, body, token }: SerializedRequest,
  { timeoutMs = 5000, signal }: CallOptions,
): Promise<ResponseBody> {
  // Open a connection per request. These requests are too rare to justify a persistent connection.
  const channel = connector.connect(address, { token });
  try {
    const payload = serializedRequest(tag, body, calleeTimeoutMs(timeoutMs));
    const answer = await channel.request(payload, { timeoutMs, signal });
    const response = decodeMessage(kvV1.Response, answer, 'response');
    if (response.error) throw errorFrom(response.error).error;
    return response;
  } catch (error) {
    const isLost = error instanceof DecodeError || (error instanceof ChannelError && error.delivered === 'maybe');
    if (!isChange || !isLost) throw error;
    throw new UnknownOutcomeError(`the request was forwarded to the leader at ${address}, but the response was lost`);
  } finally {
    channel.close();
  }
}

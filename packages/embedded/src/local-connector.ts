import { ChannelError } from '@raft/core';
import type { Address, CallHandler, Channel, Clock, Connector, RequestOptions } from '@raft/core';
import { kvV1 } from '@raft/proto';
import type { SingleServerConnector } from '@raft/service/internal';
import { LocalChannel } from '@raft/service/internal';

/** The address of the node in this process. */
export const localAddress: Address = 'local';

/**
 * Appending this to a request sets its `forward` field, because concatenated Protocol Buffers messages merge. A remote
 * client asks for forwarding only after it has failed to reach the leader. The local client has only one server.
 */
const forwardField = kvV1.Request.encode({ forward: true }).finish();

/** Connects a client to the service in the same process. A follower forwards the client's writes to the leader. */
export function localConnector(handler: CallHandler, clock?: Clock): Connector {
  return forwardingConnector((token) => new LocalChannel(handler, token, clock));
}

/** Like {@link localConnector}, for any channel to this instance's node. */
export function forwardingConnector(open: (token: string | undefined) => Channel): SingleServerConnector {
  return {
    isSingleServer: true,
    connect(address, { token } = {}) {
      const channel = open(token);
      return {
        isInProcess: channel instanceof LocalChannel,
        request(payload, options) {
          const send = (): Promise<Uint8Array> => channel.request(Buffer.concat([payload, forwardField]), options);
          return address === localAddress ? send() : checkOwnAddress(channel, address, options).then(send);
        },
        get closed() {
          return channel.closed;
        },
        close: () => channel.close(),
      };
    },
  };
}

/** Asks the node for its address, which can change, and which only the host knows with `shared`. */
async function checkOwnAddress(
  channel: Channel,
  address: Address,
  { timeoutMs, signal }: RequestOptions = {},
): Promise<void> {
  const request = kvV1.Request.encode({ status: {} }).finish();
  const { status } = kvV1.Response.decode(await channel.request(request, { timeoutMs, signal }));
  if (status?.membership?.addresses?.[status.id ?? ''] === address) return;
  const message = `cluster.kv reaches only its own node, not ${address}; use raft-client for other members`;
  throw new ChannelError('RAFT_CHANNEL_REFUSED', message, 'no');
}

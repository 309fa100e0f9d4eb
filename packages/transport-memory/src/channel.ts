import { ChannelError } from '@raft/core';
import type { Address, Caller, Channel, Connector, NodeId } from '@raft/core';
import { exchange } from './exchange.js';
import type { Exchange } from './exchange.js';
import type { Hub } from './hub.js';

export interface MemoryConnectorOptions {
  /** The client's name for `cut` and `partition`. Default `client`. */
  readonly id?: string | undefined;
  /** The maximum bytes of in-flight requests per channel. Further requests are rejected. Default: 64 MiB. */
  readonly maxPendingBytes?: number | undefined;
}

/** If `nodeId` is set, servers see the connector's requests as coming from that member. */
export function createConnector(hub: Hub, options: MemoryConnectorOptions = {}, nodeId?: NodeId): Connector {
  const { id = 'client', maxPendingBytes = 64 * 1024 * 1024 } = options;
  return {
    connect: (address, { token } = {}) =>
      createChannel(hub, id, maxPendingBytes, address, { token, nodeId, logRejection() {} }),
  };
}

function createChannel(hub: Hub, client: string, maxPendingBytes: number, address: Address, caller: Caller): Channel {
  const exchanges = new Set<Exchange>();
  let pendingBytes = 0;
  let closed = false;

  return {
    async request(payload, options = {}) {
      if (closed) throw new ChannelError('RAFT_CHANNEL_LOST', `the channel to ${address} is closed`, 'no');
      if (pendingBytes > 0 && pendingBytes + payload.length > maxPendingBytes) {
        throw new ChannelError(
          'RAFT_CHANNEL_BUSY',
          `too many pending requests to ${address} (${pendingBytes} bytes in flight); wait for responses`,
          'no',
        );
      }
      if (options.signal?.aborted === true) throw new ChannelError('RAFT_ABORTED', 'the request was aborted', 'no');
      const own = exchange(hub, client, address, payload, { ...options, caller }, () => {
        pendingBytes -= payload.length;
        exchanges.delete(own);
      });
      pendingBytes += payload.length;
      exchanges.add(own);
      return own.response;
    },
    get closed() {
      return closed;
    },
    close() {
      closed = true;
      for (const own of exchanges) own.cancel('RAFT_CHANNEL_LOST', `the channel to ${address} was closed`);
    },
  };
}

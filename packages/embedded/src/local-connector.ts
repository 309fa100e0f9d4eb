import { ChannelError, onAbort } from '@raft/core';
import type { Address, Call, Caller, CallHandler, Channel, ChannelErrorCode, Connector } from '@raft/core';
import type { RequestOptions } from '@raft/core';
import { kvV1 } from '@raft/proto';

/** The address of the node in this process. */
export const localAddress: Address = 'local';

/**
 * Appending this to a request sets its `forward` field, because concatenated Protocol Buffers messages merge. A remote
 * client asks for forwarding only after it has failed to reach the leader. The local client has only one server.
 */
const forwardField = kvV1.Request.encode({ forward: true }).finish();

/** Connects a client to the service in the same process. A follower forwards the client's writes to the leader. */
export function localConnector(handler: CallHandler): Connector {
  return {
    connect: (address, { token } = {}) =>
      new LocalChannel(address, handler, { token, nodeId: undefined, logRejection() {} }),
  };
}

class LocalChannel implements Channel {
  closed = false;
  readonly #address: Address;
  readonly #handler: CallHandler;
  readonly #caller: Caller;
  /** One function per request in flight, which cancels it. The client's `maxInFlight` bounds their number. */
  readonly #inFlight = new Set<(code: ChannelErrorCode, message: string) => void>();

  constructor(address: Address, handler: CallHandler, caller: Caller) {
    this.#address = address;
    this.#handler = handler;
    this.#caller = caller;
  }

  request(payload: Uint8Array, { timeoutMs = 5000, signal }: RequestOptions = {}): Promise<Uint8Array> {
    return new Promise((resolve, reject) => {
      if (this.#address !== localAddress) {
        const message = `cluster.kv reaches only its own node, not ${this.#address}; use raft-client for other members`;
        throw new ChannelError('RAFT_CHANNEL_REFUSED', message, 'no');
      }
      if (this.closed) throw new ChannelError('RAFT_CHANNEL_LOST', 'the channel to the local node is closed', 'no');
      if (signal?.aborted === true) throw new ChannelError('RAFT_ABORTED', 'the request was aborted', 'no');

      /** Returns false if the request has already ended. */
      const end = (): boolean => {
        if (!this.#inFlight.delete(cancel)) return false;
        clearTimeout(timer);
        unwatch?.();
        return true;
      };
      const cancel = (code: ChannelErrorCode, message: string): void => {
        if (!end()) return;
        reject(new ChannelError(code, message, 'maybe'));
        call.oncancel?.();
      };
      const call: Call = {
        payload: Buffer.concat([payload, forwardField]),
        caller: this.#caller,
        respond: (response) => void (end() && resolve(response)),
        fail: (message) => void (end() && reject(new ChannelError('RAFT_CHANNEL_REFUSED', message, 'no'))),
        oncancel: undefined,
      };
      const timer = setTimeout(() => {
        cancel('RAFT_TIMEOUT', `no response within ${Math.round(timeoutMs)} ms; is a majority of the cluster running?`);
      }, timeoutMs);
      const unwatch = signal && onAbort(signal, () => cancel('RAFT_ABORTED', 'the request was aborted'));
      this.#inFlight.add(cancel);
      this.#handler(call);
    });
  }

  close(): void {
    this.closed = true;
    for (const cancel of this.#inFlight) cancel('RAFT_CHANNEL_LOST', 'the channel to the local node was closed');
  }
}

import { ChannelError } from '@raft/core';
import type { Call, CallHandler, Channel, Clock, Connector, NodeId } from '@raft/core';
import { kvV1 } from '@raft/proto';
import { LocalChannel } from '@raft/service/internal';
import type { SingleServerConnector } from '@raft/service/internal';
import { Connection, tcpTimeouts } from './network.js';
import type { Host, Network } from './network.js';

/** Appending this to a request sets its `forward` field. */
const forwardField = kvV1.Request.encode({ forward: true }).finish();

/** Connects a client to the member in its own process, as `joinCluster` does. A follower forwards its writes. */
export function embeddedConnector(handler: CallHandler, clock: Clock): SingleServerConnector {
  const forwarding: CallHandler = (call) =>
    handler(Object.assign(call, { payload: Buffer.concat([call.payload, forwardField]) }));
  return { isSingleServer: true, connect: () => new LocalChannel(forwarding, undefined, clock) };
}

/** Connects a client, or the member `nodeId`, to any address, with one connection per channel. */
export function remoteConnector(host: Host, network: Network, nodeId?: NodeId): Connector {
  const caller = { nodeId, token: undefined, logRejection() {} };
  return {
    connect(address): Channel {
      const unsent: (() => void)[] = [];
      const served = new Set<Call>();
      const cancel = (call: Call): void => void (served.delete(call) && call.oncancel?.());
      const send = (arrive: () => void): void =>
        connection.state === 'open' ? connection.toServer(arrive) : void unsent.push(arrive);
      const connection: Connection = new Connection(network, host, address, {
        silenceMs: tcpTimeouts.clientSilenceMs,
        accept: () => () => served.forEach(cancel),
        opened: () => unsent.splice(0).forEach(send),
        closed: () => calls.close(),
      });
      const carry: CallHandler = (call) => {
        if (nodeId !== undefined) network.requests++;
        const remote: Call = {
          caller,
          payload: call.payload,
          respond: (response) => void (served.delete(remote) && connection.toClient(() => call.respond(response))),
          fail: (message) => void (served.delete(remote) && connection.toClient(() => call.fail(message))),
          oncancel: undefined,
        };
        call.oncancel = () => send(() => cancel(remote));
        send(() => {
          served.add(remote);
          connection.server!.onCall(remote);
        });
      };
      const calls = new LocalChannel(carry, undefined, host.process);
      const explain = (error: unknown): never => {
        if (connection.state !== 'refused') throw error;
        throw new ChannelError('RAFT_CHANNEL_LOST', 'connection refused', 'no', { failure: 'noListener' });
      };
      return {
        request: (payload, options) => calls.request(payload, options).catch(explain),
        get closed() {
          return calls.closed;
        },
        close() {
          calls.close();
          connection.end(host);
        },
      };
    },
  };
}

import type { Address, Call, CallHandler, Connector } from '@raft/core';
import { kvV1 } from '@raft/proto';
import { LocalChannel } from '@raft/service/internal';
import { Connection, tcpTimeouts } from './network.js';
import type { Host, TcpNetwork } from './network.js';

/** The process of a member, with its key-value service. */
export interface Server extends Host {
  readonly service: CallHandler;
}

/** Appending this to a request sets its `forward` field. */
const forwardField = kvV1.Request.encode({ forward: true }).finish();

/** Connects a client to the member in its own process, as `joinCluster` does. A follower forwards its writes. */
export function embeddedConnector({ service, process }: Server): Connector {
  const forwarding: CallHandler = (call) =>
    service(Object.assign(call, { payload: Buffer.concat([call.payload, forwardField]) }));
  return { connect: () => new LocalChannel(forwarding, undefined, process) };
}

/** Connects a client on its own host to any member, with one connection per channel. */
export function remoteConnector(network: TcpNetwork, host: Host, serverAt: (address: Address) => Server): Connector {
  return {
    connect(address) {
      const server = serverAt(address);
      const unsent: (() => void)[] = [];
      const served = new Set<Call>();
      const cancel = (call: Call): void => void (served.delete(call) && call.oncancel?.());
      const send = (arrive: () => void): void =>
        connection.isOpen ? connection.toServer(arrive) : void unsent.push(arrive);
      const connection: Connection = new Connection(network, host, server, tcpTimeouts.clientSilenceMs, {
        opened: () => unsent.splice(0).forEach(send),
        closed: () => channel.close(),
        dropped: () => served.forEach(cancel),
      });
      const carry: CallHandler = (call) => {
        const remote: Call = {
          payload: call.payload,
          respond: (response) => void (served.delete(remote) && connection.toClient(() => call.respond(response))),
          fail: (message) => void (served.delete(remote) && connection.toClient(() => call.fail(message))),
          oncancel: undefined,
        };
        call.oncancel = () => send(() => cancel(remote));
        send(() => {
          served.add(remote);
          server.service(remote);
        });
      };
      const channel = new LocalChannel(carry, undefined, host.process);
      return channel;
    },
  };
}

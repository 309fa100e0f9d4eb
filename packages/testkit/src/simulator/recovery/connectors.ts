import type { Call, CallHandler, Connector } from '@raft/core';
import { kvV1 } from '@raft/proto';
import { LocalChannel } from '@raft/service/internal';
import { Connection, tcpTimeouts } from './network.js';
import type { Host } from './network.js';
import { addressOf } from './scene.js';
import type { Member, RecoveryScene } from './scene.js';

/** Appending this to a request sets its `forward` field. */
const forwardField = kvV1.Request.encode({ forward: true }).finish();

const describe = (message: object): string =>
  JSON.stringify(message, (key, value: unknown) => (key === 'key' || key === 'value' ? undefined : value));

/** Connects a client to the member in its own process, as `joinCluster` does. A follower forwards its writes. */
export function embeddedConnector({ service, process }: Member): Connector {
  const forwarding: CallHandler = (call) =>
    service(Object.assign(call, { payload: Buffer.concat([call.payload, forwardField]) }));
  return { connect: () => new LocalChannel(forwarding, undefined, process) };
}

/** Connects a client on its own host to any member, with one connection per channel. */
export function remoteConnector(host: Host, scene: RecoveryScene): Connector {
  const { network } = scene;
  let requests = 0;
  return {
    connect(address) {
      const server = scene.members.find(({ name }) => addressOf(name) === address)!;
      const note = (text: () => string): void => scene.note(() => `${host.name} ${text()}`);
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
        const number = ++requests;
        note(() => `sends request ${number} to ${server.name}: ${describe(kvV1.Request.decode(call.payload))}`);
        const receive = (response: Uint8Array): void => {
          note(() => `gets response ${number}: ${describe(kvV1.Response.decode(response))}`);
          call.respond(response);
        };
        const remote: Call = {
          payload: call.payload,
          respond: (response) => void (served.delete(remote) && connection.toClient(() => receive(response))),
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

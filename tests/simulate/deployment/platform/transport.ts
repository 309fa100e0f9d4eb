import type { Address, CallHandler, Connector, NodeId, Transport } from '@raft/core';
import type { TransportContext } from '@raft/member/internal';
import { NetworkTransport, resolveLimits, validateHello } from '@raft/net/internal';
import type { PeerDial } from '@raft/net/internal';
import { PROTOCOL_VERSION } from '@raft/proto/internal';
import type { Hello } from '@raft/proto/internal';
import { remoteConnector } from './connectors.js';
import { Connection, tcpTimeouts } from './network.js';
import type { Host, Network } from './network.js';

export const MAX_BACKOFF_MS = 1000;
const limits = resolveLimits({ maxFrameBytes: 2 ** 24, maxBackoffMs: MAX_BACKOFF_MS }, 'maxFrameBytes');

/** The queues, handshake checks and reconnection logic of the real transports, over simulated connections. */
export class SimulatedTransport extends NetworkTransport {
  readonly host: Host;
  readonly onCall: CallHandler;
  /** The arguments of the last call of `setPeers`. */
  wanted: { has(id: NodeId): boolean; isAbsent(id: NodeId): boolean } | undefined;
  readonly #network: Network;
  /** The handshake of each peer's latest connection to this node. */
  readonly #inbound = new Map<NodeId, Hello>();

  constructor({ id, listen, advertise, logger, onCall }: TransportContext, host: Host, network: Network) {
    const { random } = network.rng;
    const options = { nodeId: id, clusterId: 'app', listen, advertise, logger, clock: host.process, random };
    super(options, limits, (...dialed) => this.#dial(...dialed));
    this.host = host;
    this.onCall = onCall;
    this.#network = network;
  }

  connector(): Connector {
    return remoteConnector(this.host, this.#network, this.self.nodeId);
  }

  override setPeers(...[group, addresses, others, isAbsent = () => false]: Parameters<Transport['setPeers']>): void {
    this.wanted = { has: (id) => addresses.has(id), isAbsent };
    super.setPeers(group, addresses, others, isAbsent);
  }

  protected async listen(address: Address): Promise<Address> {
    if (this.host.process.isAlive) this.#network.listeners.set(address, this);
    return address;
  }

  protected async end(): Promise<void> {
    this.#network.closeSockets(this.host);
  }

  #dial(...[address, hello, queue, events]: Parameters<PeerDial>): ReturnType<PeerDial> {
    const flush = (done?: () => void): void => {
      for (let next = queue.all.next(); next !== undefined; next = queue.all.next()) {
        const envelope = Buffer.from(next);
        connection.toServer(() => (connection.server as SimulatedTransport).receive(hello.nodeId, envelope));
      }
      done?.();
    };
    const connection: Connection = new Connection(this.#network, this.host, address, {
      silenceMs: tcpTimeouts.peerSilenceMs,
      accept: (server) => (server as SimulatedTransport).#accept(hello),
      opened: () => events.opened({ unsentBytes: 0, wake: flush, flush, drain: flush, stop() {} }),
      closed: () => events.closed({ reason: 'closed', opened: connection.state === 'open', refused: false }),
    });
    return { finish: () => connection.end(this.host), destroy: () => connection.close() };
  }

  #accept(hello: Hello): (() => void) | false {
    if (validateHello(this.self, { ...hello, version: PROTOCOL_VERSION }) !== undefined) return false;
    this.#inbound.set(hello.nodeId, hello);
    this.peers.connected(hello.nodeId, hello.address, hello.foundAt);
    return () => this.#inbound.get(hello.nodeId) === hello && this.peerLost(hello.nodeId);
  }
}

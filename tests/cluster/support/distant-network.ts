// The real queues, lanes and reconnection logic of the network transports, over connections in virtual time.
import type { Clock, NodeId, Random } from '@raft/core';
import { resolveLimits } from '../../../packages/net/src/limits.js';
import { NetworkTransport } from '../../../packages/net/src/network-transport.js';
import { inLanes } from '../../../packages/net/src/peer/lanes.js';
import type { LaneDial } from '../../../packages/net/src/peer/lanes.js';

export interface Distance {
  readonly roundTripMs: number;
  /** The round trips that open one connection. A node opens its two connections to a peer one after the other. */
  readonly handshakeTrips: number;
}

interface Connection {
  readonly from: NodeId;
  readonly to: NodeId;
  isAccepted: boolean;
  close(): void;
}

/** What happens to a new connection. One that hangs times out. */
type Outcome = 'opens' | 'refused' | 'hangs';

const limits = resolveLimits({ maxFrameBytes: 2 ** 24 }, 'maxFrameBytes');

export function distantNetwork(clock: Clock, random: Random, { roundTripMs, handshakeTrips }: Distance) {
  const connections = new Set<Connection>();
  const transports = new Map<NodeId, DistantTransport>();
  const after = (trips: number, task: () => void) => clock.setTimer(clock.now() + trips * roundTripMs, task);
  const network = {
    outcomeOf: (_from: NodeId, _to: NodeId): Outcome => 'opens',
    transport: (id: NodeId) => transports.set(id, new DistantTransport(id)).get(id)!,
    reset(isAffected: (from: NodeId, to: NodeId) => boolean): void {
      for (const connection of connections) if (isAffected(connection.from, connection.to)) connection.close();
    },
  };

  const dial: LaneDial = (_address, hello, events) => {
    const [from, to] = [hello.nodeId, hello.targetId];
    const server = transports.get(to);
    let opened = false;
    const connection: Connection = {
      from,
      to,
      isAccepted: false,
      close() {
        if (!connections.delete(connection)) return;
        const isLast = ![...connections].some((other) => other.from === from && other.to === to && other.isAccepted);
        if (connection.isAccepted && isLast) after(0, () => server!.lost(from));
        after(0, () => events.closed({ reason: 'closed', opened, refused: false }));
      },
    };
    const ifOpen = (trips: number, task: () => void) =>
      after(trips, () => void (connections.has(connection) && task()));
    connections.add(connection);
    const outcome = server?.isOpen === true ? network.outcomeOf(from, to) : 'refused';
    if (outcome !== 'opens')
      after(outcome === 'refused' ? 1 : limits.handshakeTimeoutMs / roundTripMs, () => connection.close());
    else {
      ifOpen(handshakeTrips - 0.5, () => {
        connection.isAccepted = true;
        if (hello.bulk !== true) server!.accepted(from);
      });
      ifOpen(handshakeTrips, () => {
        opened = true;
        events.opened((source) => {
          const flush = (done?: () => void): void => {
            for (let next = source.next(); next !== undefined; next = source.next()) {
              const envelope = Buffer.from(next);
              ifOpen(0.5, () => server!.deliver(from, envelope));
            }
            done?.();
          };
          return { unsentBytes: 0, wake: flush, flush, drain: flush, stop() {} };
        }, true);
      });
    }
    return { finish: () => connection.close(), destroy: () => connection.close() };
  };

  class DistantTransport extends NetworkTransport {
    constructor(nodeId: NodeId) {
      super(
        { nodeId, clusterId: 'raft', listen: `node${nodeId}:1`, logger() {}, clock, random },
        limits,
        inLanes(dial),
      );
    }
    get isOpen(): boolean {
      return this.state === 'started';
    }
    accepted(peer: NodeId): void {
      this.peers.connected(peer, '');
    }
    lost(peer: NodeId): void {
      this.peerLost(peer);
    }
    deliver(peer: NodeId, envelope: Uint8Array): void {
      this.receive(peer, envelope);
    }
    protected async listen(address: string): Promise<string> {
      return address;
    }
    protected async end(): Promise<void> {
      network.reset((from, to) => [from, to].includes(this.self.nodeId));
    }
  }

  return network;
}

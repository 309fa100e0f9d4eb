import { seededRandom, systemClock } from '@raft/core';
import type { Clock, Connector, GroupId, Message, NodeId, Random, Transport } from '@raft/core';
import { createConnector } from './channel.js';
import type { MemoryConnectorOptions } from './channel.js';
import { checkFaults } from './faults.js';
import type { Faults } from './faults.js';
import type { Endpoint, Hub } from './hub.js';
import { createTopology } from './topology.js';
import { createTransport } from './transport.js';
import type { MemoryTransportOptions } from './transport.js';

export interface MemoryNetworkOptions {
  /** The clock that schedules message delivery. Default: {@link systemClock}. */
  readonly clock?: Clock | undefined;
  /** The random source for faults. Default: `seededRandom(1)`, so that single-threaded tests are reproducible. */
  readonly random?: Random | undefined;
  /**
   * The initial faults. Default: none, so every message is delivered once and in order, after the event-loop iteration
   * in which it was sent.
   */
  readonly faults?: Faults | undefined;
  /** The maximum bytes in flight from one node to another, per group. Further messages are dropped. Default: 64 MiB. */
  readonly maxQueuedBytes?: number | undefined;
}

/** Returns true if the network should drop the message. */
export type Block = (message: Message, group: GroupId) => boolean;

/**
 * An in-process network that connects all started nodes. Cutting a connection also drops its in-flight messages. Cuts
 * accumulate until they are healed, and survive node restarts.
 *
 * A receiver's `peerDown` is called when a peer is closed or cut off, even in only one direction, and `peerUp` when a
 * peer is started or reconnected. Both calls are deferred until after the current event-loop iteration. A closed peer's
 * last messages arrive before its `peerDown`.
 */
export interface MemoryNetwork {
  /**
   * Creates a transport for a node. Its `start` throws `TransportError` `RAFT_ADDRESS_IN_USE` if another running
   * transport has the same ID or address. Messages are routed by node ID, so `setPeers` has no effect.
   */
  transport(options: MemoryTransportOptions): Transport;
  /** Creates a client connector that sends requests to a node's `onCall`. Connect to the node's `address` or ID. */
  connector(options?: MemoryConnectorOptions): Connector;
  /** Disconnects two nodes, or a client and a node, in both directions. */
  cut(a: string, b: string): void;
  /** Drops all messages from `from` to `to`. */
  cutOneWay(from: string, to: string): void;
  /**
   * Partitions the network into the given groups, replacing any previous partition. Unlisted nodes form one additional
   * group. Clients are affected only if they are listed.
   */
  partition(...groups: readonly (readonly string[])[]): void;
  /** Disconnects a node from all other nodes, but not from clients. */
  isolate(node: NodeId): void;
  /** Reverses `isolate`. */
  rejoin(node: NodeId): void;
  /**
   * Heals the cut between `a` and `b`. Without arguments, heals all cuts, isolations and partitions. Does not reset the
   * faults.
   */
  heal(): void;
  heal(a: string, b: string): void;
  /** Replaces the faults; `{}` or undefined removes them. Throws `InvalidArgumentError`. */
  setFaults(faults: Faults | undefined): void;
  /** Drops every message for which `block` returns true on arrival. Returns a function that removes the block. */
  block(block: Block): () => void;
  /** Counts messages between nodes. `delivered` may exceed `sent` because of duplicates. */
  readonly stats: { readonly sent: number; readonly delivered: number; readonly dropped: number };
}

/**
 * Creates a network that connects nodes and clients within one process, and can inject faults.
 *
 * @example
 * ```ts
 * import { startNode } from '@raft/core';
 * import { memoryStorage } from '@raft/storage-memory';
 * import { memoryNetwork } from '@raft/transport-memory';
 * import { counter } from './counter.js'; // see defineStateMachine
 *
 * const { transport } = memoryNetwork();
 * const bootstrap = { 1: '1', 2: '2', 3: '3' };
 * const nodes = await Promise.all(
 *   ['1', '2', '3'].map((id) =>
 *     startNode({ id, bootstrap, transport, storage: memoryStorage(), stateMachine: counter }),
 *   ),
 * );
 * ```
 */
export function memoryNetwork(options: MemoryNetworkOptions = {}): MemoryNetwork {
  const topology = createTopology();
  const blocks = new Set<Block>();
  let faults = options.faults && checkFaults(options.faults);

  const hub: Hub = {
    clock: options.clock ?? systemClock(),
    random: options.random ?? seededRandom(1),
    maxQueuedBytes: options.maxQueuedBytes ?? 64 * 1024 * 1024,
    stats: { sent: 0, delivered: 0, dropped: 0 },
    faults: () => faults,
    endpoints: new Map(),
    clientConnected: (from, to) => topology.clientConnected(from, to),
    join: (endpoint, names) =>
      notifying(() => {
        for (const name of names) hub.endpoints.set(name, endpoint);
      }),
    leave: (endpoint) =>
      notifying(() => {
        for (const [name, each] of hub.endpoints) if (each === endpoint) hub.endpoints.delete(name);
      }),
    deliver(from, to, group, messages) {
      const receiver = topology.connected(from, to) ? hub.endpoints.get(to)?.receiver(group) : undefined;
      const passed = receiver === undefined ? [] : messages.filter((message) => !isBlocked(message, group));
      hub.stats.dropped += messages.length - passed.length;
      hub.stats.delivered += passed.length;
      if (passed.length > 0) receiver?.receive(passed);
    },
  };

  /** Pairs of connected nodes. A connection needs both directions. */
  function links(): Map<string, readonly [Endpoint, Endpoint]> {
    const all = [...new Set(hub.endpoints.values())];
    const found = new Map<string, readonly [Endpoint, Endpoint]>();
    for (const a of all)
      for (const b of all) if (a !== b && linked(a, b)) found.set(JSON.stringify([a.nodeId, b.nodeId]), [a, b]);
    return found;
  }

  function linked(a: Endpoint, b: Endpoint): boolean {
    return topology.connected(a.nodeId, b.nodeId) && topology.connected(b.nodeId, a.nodeId);
  }

  /** Applies a change to the network and notifies the nodes whose connections it affects. */
  function notifying(change: () => void): void {
    const before = links();
    change();
    const after = links();
    for (const [pair, [a, b]] of before) if (!after.has(pair)) reportLoss(a, b);
    for (const [pair, [a, b]] of after) if (!before.has(pair)) hub.clock.defer(() => a.peerUp(b.nodeId));
  }

  /** A cut drops the messages in flight. A closed transport's messages still arrive, and precede the report as in TCP. */
  function reportLoss(to: Endpoint, peer: Endpoint): void {
    const { nodeId } = peer;
    if (hub.endpoints.get(nodeId) === peer) return hub.clock.defer(() => to.peerDown(nodeId));
    peer.drain(to.nodeId, () => {
      hub.clock.defer(() => to.peerDown(nodeId));
      // The peer may have restarted in the meantime, and the last report must be true.
      const successor = hub.endpoints.get(nodeId);
      if (successor !== undefined && linked(to, successor)) hub.clock.defer(() => to.peerUp(nodeId));
    });
  }

  function isBlocked(message: Message, group: GroupId): boolean {
    for (const block of blocks) if (block(message, group)) return true;
    return false;
  }

  return {
    transport: (transportOptions) => createTransport(hub, transportOptions),
    connector: (connectorOptions) => createConnector(hub, connectorOptions),
    cut: (a, b) =>
      notifying(() => {
        topology.cutOneWay(a, b);
        topology.cutOneWay(b, a);
      }),
    cutOneWay: (from, to) => notifying(() => topology.cutOneWay(from, to)),
    partition: (...groups) => notifying(() => topology.partition(groups)),
    isolate: (node) => notifying(() => topology.isolate(node)),
    rejoin: (node) => notifying(() => topology.rejoin(node)),
    heal: (a?: string, b?: string) =>
      notifying(() => {
        if (a !== undefined && b !== undefined) topology.healPair(a, b);
        else topology.healAll();
      }),
    setFaults(next) {
      const none = next === undefined || Object.keys(next).length === 0;
      faults = none ? undefined : checkFaults(next);
    },
    block(block) {
      // Wrap the function, so that passing the same one twice adds two independent blocks.
      const own: Block = (message, group) => block(message, group);
      blocks.add(own);
      return () => void blocks.delete(own);
    },
    stats: hub.stats,
  };
}

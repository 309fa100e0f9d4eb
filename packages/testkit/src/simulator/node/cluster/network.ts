import { decodeEnvelope, encodeEnvelope } from '@raft/proto';
import { ChannelError } from '@raft/core';
import type { Address, GroupId, MemberIdentity, Message, NodeId, Receiver, Transport } from '@raft/core';
import type { EventQueue } from '../../shared/event-queue.js';
import type { Rng } from '../../shared/rng.js';
import { Links } from '../../shared/links.js';
import type { LinkProfile } from '../../shared/links.js';
import type { Counts } from '../coverage.js';
import type { Process } from '../../shared/process.js';

export interface NetworkProfile extends LinkProfile {
  /** Whether each message gets its own frame, instead of one frame per peer and call. */
  readonly alone: boolean;
  /** Bandwidth of each link, in bytes per millisecond. Frames queue for it. */
  readonly bytesPerMs: number;
  /** Time since last contact after which a transport considers a peer disconnected. */
  readonly silenceMs: number;
}

export interface NetworkWatcher {
  /** Called when the node passes messages to its transport, before any of them is sent. */
  sending(from: NodeId, messages: readonly Message[]): void;
  delivering(to: NodeId, messages: readonly Message[], bytes: number): void;
  /** The transport of a node reports that a peer is disconnected. */
  losing(node: NodeId, peer: NodeId): void;
}

interface Endpoint {
  readonly id: NodeId;
  readonly address: Address;
  readonly process: Process;
  readonly receivers: Map<GroupId, Receiver>;
  readonly hasMember: (id: NodeId) => boolean;
  /** Reply addresses of the nodes that are connected to this one. */
  readonly callers: Map<NodeId, Address>;
  /** The addresses at which each group expects its members, the preferred one first. */
  readonly peers: Map<GroupId, ReadonlyMap<NodeId, readonly Address[]>>;
  /** For each connected peer, whether it reached this node at another address than the configured one. */
  readonly foundElsewhere: Map<NodeId, boolean>;
}

/** Provides nodes with a transport over simulated links, including addresses, connections and message encoding. */
export class Network extends Links<NetworkProfile> {
  declare protected readonly counts: Counts;
  readonly #watcher: NetworkWatcher;
  readonly #endpoints = new Map<Address, Endpoint>();
  /** Pairs of nodes that are disconnected from each other. */
  readonly #lost = new Set<string>();
  /** Number of active faults that drop every message with log entries. */
  entryBlocks = 0;

  constructor(profile: NetworkProfile, agenda: EventQueue, rng: Rng, counts: Counts, watcher: NetworkWatcher) {
    super(profile, agenda, rng, counts);
    this.#watcher = watcher;
  }

  /**
   * Creates the transport of one process. It receives messages at `address` from its start until it is closed or the
   * process ends. `hasMember` tells whether the node's configuration includes a peer.
   */
  transport(id: NodeId, address: Address, process: Process, hasMember: Endpoint['hasMember'] = () => false): Transport {
    const endpoint: Endpoint = {
      id,
      address,
      process,
      hasMember,
      receivers: new Map(),
      callers: new Map(),
      peers: new Map(),
      foundElsewhere: new Map(),
    };
    return {
      start: async () => void this.#endpoints.set(address, endpoint),
      attach: (group, receiver) => void endpoint.receivers.set(group, receiver),
      detach: (group) => void endpoint.receivers.delete(group),
      setPeers: (group, addresses, others) =>
        void endpoint.peers.set(
          group,
          new Map([...addresses].map(([peer, first]) => [peer, [first, ...(others?.get(peer) ?? [])]])),
        ),
      reachedAt: (node) => this.#reachedAt(endpoint, node),
      probe: (where, node) => this.#probe(endpoint, where, node),
      send: (group, messages) => {
        if (!process.isAlive) return;
        this.#watcher.sending(id, messages);
        const frames = this.#frames(this.#unblocked(messages));
        const transmit = (): void => {
          if (process.isAlive) for (const frame of frames) this.#sendFrame(endpoint, group, frame);
        };
        if (process.blockedMs > 0) this.agenda.after(process.blockedMs, transmit);
        else transmit();
      },
      close: async () => {
        if (this.#endpoints.get(address) === endpoint) this.#endpoints.delete(address);
        endpoint.receivers.clear();
      },
    };
  }

  /**
   * Finds a live member as a real transport does, which tries all known addresses in turn. A member is known by its
   * configured addresses, and by its own address if it can connect to this node and announce itself.
   */
  #locate(from: Endpoint, to: NodeId): Address | undefined {
    // This runs for every message and every status, so it avoids temporary arrays.
    let isConfigured = false;
    for (const peers of from.peers.values()) {
      for (const address of peers.get(to) ?? []) {
        isConfigured = true;
        const endpoint = this.#endpoints.get(address);
        if (endpoint?.id === to && endpoint.process.isAlive) return address;
      }
    }
    // A peer that listens on a wildcard address advertises none, so a node must not rely on that to reach its members.
    if (!isConfigured) return from.hasMember(to) ? undefined : from.callers.get(to);
    for (const { id, address, process, peers } of this.#endpoints.values()) {
      if (id !== to || !process.isAlive) continue;
      for (const known of peers.values()) if (known.get(from.id)?.includes(from.address)) return address;
    }
    return undefined;
  }

  #reachedAt(endpoint: Endpoint, node: NodeId): Address | undefined {
    if (node !== endpoint.id) return this.#locate(endpoint, node);
    const isMember = (id: NodeId): boolean => [...endpoint.peers.values()].some((peers) => peers.has(id));
    const found = [...endpoint.foundElsewhere].filter(([id]) => isMember(id));
    return found.length > 0 && found.every(([, isElsewhere]) => isElsewhere) ? endpoint.address : undefined;
  }

  /** Simulates a handshake, which takes one round trip. */
  #probe(from: Endpoint, where: Address, node: NodeId): Promise<ReadonlyMap<GroupId, MemberIdentity>> {
    const { delayMs, silenceMs } = this.profile;
    return new Promise((resolve, reject) => {
      const respond = (afterMs: number, what: () => void): void =>
        void this.agenda.after(afterMs, () => from.process.run('arrival', what));
      const fail = (code: 'RAFT_CHANNEL_LOST' | 'RAFT_CHANNEL_REFUSED', message: string): void =>
        reject(new ChannelError(code, `${where}: ${message}`, 'no'));
      this.agenda.after(this.rng.within(delayMs), () => {
        const there = this.#endpoints.get(where);
        const backMs = this.rng.within(delayMs);
        if (there === undefined || !there.process.isAlive)
          return respond(backMs, () => fail('RAFT_CHANNEL_LOST', 'connection refused'));
        const isCut = !this.isOpen(from.id, there.id);
        if (isCut || there.process.isPaused) return respond(silenceMs, () => fail('RAFT_CHANNEL_LOST', 'no response'));
        if (there.id !== node)
          return respond(backMs, () => fail('RAFT_CHANNEL_REFUSED', `the address belongs to node ${there.id}`));
        const identities = [...there.receivers].flatMap(([group, receiver]) => {
          const identity = receiver.identity?.();
          return identity === undefined ? [] : [[group, identity] as const];
        });
        return respond(backMs, () => resolve(new Map(identities)));
      });
    });
  }

  /** Cuts the link. If the cut lasts long enough, both ends detect it through a timeout. */
  override cut(from: NodeId, to: NodeId): void {
    super.cut(from, to);
    const link = this.link(from, to);
    if (link.cuts > 1) return;
    const { outage } = link;
    this.agenda.after(this.profile.silenceMs, () => {
      if (link.cuts > 0 && outage === link.outage) this.breakConnection(from, to);
    });
  }

  /**
   * Handles a process exit. Peers detect it immediately if the operating system closes the connections, or otherwise
   * after a timeout.
   */
  ended(id: NodeId): void {
    const { delayMs, silenceMs } = this.profile;
    const afterMs = this.rng.chance(0.5) ? delayMs.max : this.rng.between(0, silenceMs);
    this.agenda.after(afterMs, () => this.#loseAll(id));
  }

  /** Handles a process pause. If it lasts long enough, peers detect it through a timeout. */
  paused(id: NodeId, process: Process): void {
    const { pauses } = process;
    this.agenda.after(this.profile.silenceMs, () => {
      if (process.isPaused && process.pauses === pauses) this.#loseAll(id);
    });
  }

  #loseAll(id: NodeId): void {
    for (const other of this.#endpoints.values()) if (other.id !== id) this.breakConnection(id, other.id);
  }

  /**
   * Ends a connection. Frames in flight are lost, and both ends are notified after everything that was delivered
   * before.
   */
  breakConnection(from: NodeId, to: NodeId): void {
    this.reset(from, to);
    this.#notifyLoss(to, from);
    this.#notifyLoss(from, to);
    const pair = from < to ? `${from}>${to}` : `${to}>${from}`;
    if (this.#lost.has(pair)) return;
    this.#lost.add(pair);
    this.#reconnect(from, to, pair);
  }

  #notifyLoss(node: NodeId, peer: NodeId): void {
    for (const endpoint of this.#endpoints.values()) {
      if (endpoint.id !== node) continue;
      endpoint.callers.delete(peer);
      endpoint.foundElsewhere.delete(peer);
    }
    this.#notify(node, (receivers) => {
      if (receivers.length > 0) this.#watcher.losing(node, peer);
      for (const receiver of receivers) receiver.peerDown?.(peer);
    });
  }

  /** Reconnects as a real transport does: it retries until it succeeds, and then notifies both ends. */
  #reconnect(from: NodeId, to: NodeId, pair: string): void {
    this.agenda.after(this.profile.silenceMs, () => {
      const isOpen = this.isOpen(from, to);
      if (!isOpen || !this.#isReachable(from) || !this.#isReachable(to)) return this.#reconnect(from, to, pair);
      this.#lost.delete(pair);
      for (const [node, peer] of [
        [from, to],
        [to, from],
      ] as const)
        this.#notify(node, (receivers) => {
          for (const receiver of receivers) receiver.peerUp?.(peer);
        });
    });
  }

  #isReachable(node: NodeId): boolean {
    return [...this.#endpoints.values()].some(({ id, process }) => id === node && process.isAlive && !process.isPaused);
  }

  #notify(node: NodeId, what: (receivers: Receiver[]) => void): void {
    for (const { id, process, receivers } of this.#endpoints.values())
      if (id === node) process.run('arrival', () => what([...receivers.values()]));
  }

  #unblocked(messages: readonly Message[]): readonly Message[] {
    if (this.entryBlocks === 0) return messages;
    const hasEntries = (message: Message): boolean => message.type === 'appendEntries' && message.entries.length > 0;
    this.counts.messagesLost += messages.filter(hasEntries).length;
    return messages.filter((message) => !hasEntries(message));
  }

  /** Groups messages into frames: one per peer, in order. */
  #frames(messages: readonly Message[]): Message[][] {
    if (this.profile.alone) return messages.map((message) => [message]);
    return [...Map.groupBy(messages, ({ to }) => to).values()];
  }

  #sendFrame(sender: Endpoint, group: GroupId, messages: readonly Message[]): void {
    const { to } = messages[0] as Message;
    const configured = sender.peers.get(group)?.get(to)?.[0];
    const address = this.#locate(sender, to) ?? configured;
    if (address === undefined) return;
    const bytes = encodeEnvelope(group, messages);
    this.send({
      from: sender.id,
      to,
      messages,
      transmitMs: bytes.length / this.profile.bytesPerMs,
      deliver: () => {
        const endpoint = this.#endpoints.get(address);
        // A real transport detects in its handshake that another node has taken over the address.
        if (endpoint?.id !== to) return;
        const isElsewhere = configured !== undefined && address !== configured;
        endpoint.process.run('arrival', () => this.#receive(endpoint, sender, isElsewhere, bytes));
      },
      interrupted: () => {
        if (messages.some(({ type }) => type === 'installSnapshot')) this.counts.snapshotsCut++;
      },
    });
  }

  /** `isElsewhere`: the sender found the receiver at another address than the configured one. */
  #receive(endpoint: Endpoint, sender: Endpoint, isElsewhere: boolean, bytes: Uint8Array): void {
    const { groupId, messages } = decodeEnvelope(bytes);
    endpoint.callers.set(sender.id, sender.address);
    endpoint.foundElsewhere.set(sender.id, isElsewhere);
    const receiver = endpoint.receivers.get(groupId);
    if (receiver === undefined) return;
    this.#watcher.delivering(endpoint.id, messages, bytes.length);
    receiver.receive(messages);
  }
}

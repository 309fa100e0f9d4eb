import { decodeEnvelope, encodeEnvelope } from '@raft/proto';
import { ChannelError } from '@raft/core';
import type { Address, GroupId, MemberIdentity, Message, NodeId, Receiver, Transport } from '@raft/core';
import type { Agenda } from '../../shared/agenda.js';
import type { Dice, Range } from '../../shared/dice.js';
import type { Process } from './process.js';

export interface NetworkProfile {
  readonly delayMs: Range;
  /** Whether frames arrive in the order in which they were sent, as on a byte stream. */
  readonly ordered: boolean;
  readonly lossRate: number;
  readonly duplicateRate: number;
  /** Fraction of the frames that arrive very late, up to `lateMs` after they were sent. */
  readonly lateRate: number;
  readonly lateMs: number;
  /** Whether each message gets its own frame, instead of one frame per peer and call. */
  readonly alone: boolean;
  /** Bandwidth of each link, in bytes per millisecond. Frames queue for it. */
  readonly bytesPerMs: number;
  /** Time without a sign of life after which a transport considers a peer disconnected. */
  readonly silenceMs: number;
}

export type Fate = 'lost' | 'duplicated' | 'reordered' | 'cut' | 'late' | 'nobody';

export interface NetworkWatcher {
  /** The node passes messages to its transport; none has left yet. */
  sending(from: NodeId, messages: readonly Message[]): void;
  /** A frame was dropped, or is delivered in an unusual way. */
  fate(what: Fate, messages: readonly Message[]): void;
  delivering(to: NodeId, messages: readonly Message[], bytes: number): void;
  /** The transport of a node reports that a peer is disconnected. */
  losing(node: NodeId, peer: NodeId): void;
}

/** One copy of a frame on its way. */
export interface Flight {
  readonly messages: readonly Message[];
}

interface Link {
  /** Number of active faults that cut the link. */
  cuts: number;
  /** Incremented whenever an intact link is cut, to recognize the same outage later. */
  cutting: number;
  /** Time at which the last frame on the link arrives. */
  lastArrival: number;
  /** Time at which the link has sent all queued frames. */
  freeAt: number;
  /** Number of the current connection. Frames in flight on an earlier one are lost. */
  connection: number;
}

interface Endpoint {
  readonly id: NodeId;
  readonly address: Address;
  readonly process: Process;
  readonly receivers: Map<GroupId, Receiver>;
  /** Return addresses of the nodes that have connected to this one. */
  readonly callers: Map<NodeId, Address>;
  /** The addresses at which each group expects its members, the preferred one first. */
  readonly peers: Map<GroupId, ReadonlyMap<NodeId, readonly Address[]>>;
  /** For each connected peer, whether it reached this node at another address than the configured one. */
  readonly foundElsewhere: Map<NodeId, boolean>;
}

/** A network that may delay, duplicate, reorder and drop the encoded messages between nodes. */
export class Network {
  readonly #agenda: Agenda;
  readonly #dice: Dice;
  readonly #watcher: NetworkWatcher;
  readonly #links = new Map<string, Link>();
  readonly #endpoints = new Map<Address, Endpoint>();
  /** Pairs of nodes that are disconnected from each other. */
  readonly #lost = new Set<string>();
  profile: NetworkProfile;
  /** Holds the frames in flight, if it is set. */
  flights: Set<Flight> | undefined;
  /** Number of active faults that drop every message with log entries. */
  entryBlocks = 0;

  constructor(profile: NetworkProfile, parts: { agenda: Agenda; dice: Dice; watcher: NetworkWatcher }) {
    this.profile = profile;
    this.#agenda = parts.agenda;
    this.#dice = parts.dice;
    this.#watcher = parts.watcher;
  }

  /** Creates the transport of one process. It receives messages at `address` from its start until it is closed or the process ends. */
  transport(id: NodeId, address: Address, process: Process): Transport {
    const endpoint: Endpoint = {
      id,
      address,
      process,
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
        for (const frame of this.#frames(this.#unblocked(messages))) {
          const to = (frame[0] as Message).to;
          const first = endpoint.peers.get(group)?.get(to)?.[0];
          const where = this.#locate(endpoint, to) ?? first;
          const isElsewhere = first !== undefined && where !== first;
          if (where === undefined) this.#watcher.fate('nobody', frame);
          else
            this.#send({
              from: id,
              to,
              sender: address,
              where,
              isElsewhere,
              messages: frame,
              bytes: encodeEnvelope(group, frame),
            });
        }
      },
      close: async () => {
        if (this.#endpoints.get(address) === endpoint) this.#endpoints.delete(address);
        endpoint.receivers.clear();
      },
    };
  }

  /**
   * Finds a live member as a real transport does, which tries all known addresses in turn. A member is known by its configured addresses,
   * and by its own address if it can connect to this node and announce itself.
   */
  #locate(from: Endpoint, to: NodeId): Address | undefined {
    const isAlive = (address: Address): boolean => {
      const endpoint = this.#endpoints.get(address);
      return endpoint?.id === to && endpoint.process.isAlive;
    };
    const configured = [...from.peers.values()].flatMap((peers) => peers.get(to) ?? []);
    if (configured.length === 0) return from.callers.get(to);
    const callers = [...this.#endpoints.values()].filter(
      (one) => one.id === to && [...one.peers.values()].some((peers) => peers.get(from.id)?.includes(from.address)),
    );
    return [...configured, ...callers.map(({ address }) => address)].find(isAlive);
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
        void this.#agenda.after(afterMs, () => from.process.run('arrival', what));
      const fail = (code: 'RAFT_CHANNEL_LOST' | 'RAFT_CHANNEL_REFUSED', message: string): void =>
        reject(new ChannelError(code, `${where}: ${message}`, 'no'));
      this.#agenda.after(this.#dice.within(delayMs), () => {
        const there = this.#endpoints.get(where);
        const backMs = this.#dice.within(delayMs);
        if (there === undefined || !there.process.isAlive)
          return respond(backMs, () => fail('RAFT_CHANNEL_LOST', 'no node listens'));
        const isCut = this.#link(from.id, there.id).cuts > 0 || this.#link(there.id, from.id).cuts > 0;
        if (isCut || there.process.isPaused) return respond(silenceMs, () => fail('RAFT_CHANNEL_LOST', 'no answer'));
        if (there.id !== node) return respond(backMs, () => fail('RAFT_CHANNEL_REFUSED', `it is node ${there.id}`));
        const identities = [...there.receivers].flatMap(([group, receiver]) => {
          const identity = receiver.identity?.();
          return identity === undefined ? [] : [[group, identity] as const];
        });
        return respond(backMs, () => resolve(new Map(identities)));
      });
    });
  }

  /** The links that are cut, such as `1->2`. */
  get cuts(): string[] {
    return [...this.#links].flatMap(([key, { cuts }]) => (cuts > 0 ? key.replace('>', '->') : []));
  }

  /** Cuts the link in one direction. It takes as many calls of `mend` to restore it. */
  cut(from: NodeId, to: NodeId): void {
    const link = this.#link(from, to);
    if (link.cuts++ > 0) return;
    const cutting = ++link.cutting;
    this.#agenda.after(this.profile.silenceMs, () => {
      if (link.cuts > 0 && cutting === link.cutting) this.#lose(from, to);
    });
  }

  mend(from: NodeId, to: NodeId): void {
    const link = this.#link(from, to);
    link.cuts = Math.max(0, link.cuts - 1);
  }

  mendAll(): void {
    for (const link of this.#links.values()) link.cuts = 0;
  }

  /** Drops the frames in flight on this link; later ones arrive. */
  breakConnection(from: NodeId, to: NodeId): void {
    this.#lose(from, to);
  }

  /** A process has ended. Its peers notice at once if the operating system closes the connections, or later by a timeout. */
  ended(id: NodeId): void {
    this.#agenda.after(this.#dice.between(0, this.profile.silenceMs), () => this.#loseAll(id));
  }

  /** A process is paused. Its peers notice by a timeout if the pause lasts. */
  paused(id: NodeId, process: Process): void {
    const { pauses } = process;
    this.#agenda.after(this.profile.silenceMs, () => {
      if (process.isPaused && process.pauses === pauses) this.#loseAll(id);
    });
  }

  #loseAll(id: NodeId): void {
    for (const other of this.#endpoints.values()) if (other.id !== id) this.#lose(id, other.id);
  }

  /** Ends a connection. Frames in flight are lost, and both ends are notified after everything that was delivered before. */
  #lose(from: NodeId, to: NodeId): void {
    const link = this.#link(from, to);
    link.connection++;
    link.lastArrival = 0;
    link.freeAt = 0;
    this.#notifyLoss(to, from);
    this.#notifyLoss(from, to);
    const pair = from < to ? `${from}>${to}` : `${to}>${from}`;
    if (this.#lost.has(pair)) return;
    this.#lost.add(pair);
    this.#reconnect(from, to, pair);
  }

  #notifyLoss(node: NodeId, peer: NodeId): void {
    for (const endpoint of this.#endpoints.values()) if (endpoint.id === node) endpoint.foundElsewhere.delete(peer);
    this.#notify(node, (receivers) => {
      if (receivers.length > 0) this.#watcher.losing(node, peer);
      for (const receiver of receivers) receiver.peerDown?.(peer);
    });
  }

  /** Reconnects as a real transport does: it retries until it succeeds, and then notifies both ends. */
  #reconnect(from: NodeId, to: NodeId, pair: string): void {
    this.#agenda.after(this.profile.silenceMs, () => {
      const isOpen = this.#link(from, to).cuts === 0 && this.#link(to, from).cuts === 0;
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
    this.#watcher.fate('lost', messages.filter(hasEntries));
    return messages.filter((message) => !hasEntries(message));
  }

  /** Groups messages into frames: one per peer, in order. */
  #frames(messages: readonly Message[]): Message[][] {
    if (this.profile.alone) return messages.map((message) => [message]);
    const frames = new Map<NodeId, Message[]>();
    for (const message of messages) {
      const frame = frames.get(message.to);
      if (frame === undefined) frames.set(message.to, [message]);
      else frame.push(message);
    }
    return [...frames.values()];
  }

  #send(frame: Frame): void {
    const { lossRate, duplicateRate } = this.profile;
    if (this.#dice.chance(lossRate)) this.#watcher.fate('lost', frame.messages);
    else this.#carry(frame);
    if (!this.#dice.chance(duplicateRate)) return;
    this.#watcher.fate('duplicated', frame.messages);
    this.#carry(frame);
  }

  #carry(frame: Frame): void {
    const { delayMs, lateRate, lateMs, ordered, bytesPerMs } = this.profile;
    const link = this.#link(frame.from, frame.to);
    const isLate = this.#dice.chance(lateRate);
    if (isLate) this.#watcher.fate('late', frame.messages);
    link.freeAt = Math.max(link.freeAt, this.#agenda.now) + frame.bytes.length / bytesPerMs;
    const delay = isLate ? this.#dice.between(delayMs.max, lateMs) : this.#dice.within(delayMs);
    let arrival = link.freeAt + delay;
    if (arrival < link.lastArrival) {
      if (ordered) arrival = link.lastArrival;
      else this.#watcher.fate('reordered', frame.messages);
    }
    link.lastArrival = Math.max(link.lastArrival, arrival);
    const { connection } = link;
    const flight = { messages: frame.messages };
    this.flights?.add(flight);
    this.#agenda.at(arrival, () => {
      this.flights?.delete(flight);
      if (link.cuts > 0 || connection !== link.connection) this.#watcher.fate('cut', frame.messages);
      else this.#deliver(frame);
    });
  }

  #deliver({ from, to, sender, where, isElsewhere, bytes, messages: sent }: Frame): void {
    const endpoint = this.#endpoints.get(where);
    // A real transport detects in its handshake that another node has taken over the address.
    if (endpoint === undefined || endpoint.id !== to) return this.#watcher.fate('nobody', sent);
    endpoint.process.run('arrival', () => {
      const { groupId, messages } = decodeEnvelope(bytes);
      endpoint.callers.set(from, sender);
      endpoint.foundElsewhere.set(from, isElsewhere);
      const receiver = endpoint.receivers.get(groupId);
      if (receiver === undefined) return this.#watcher.fate('nobody', sent);
      this.#watcher.delivering(to, messages, bytes.length);
      receiver.receive(messages);
    });
  }

  #link(from: NodeId, to: NodeId): Link {
    const key = `${from}>${to}`;
    let link = this.#links.get(key);
    if (link === undefined)
      this.#links.set(key, (link = { cuts: 0, cutting: 0, lastArrival: 0, freeAt: 0, connection: 0 }));
    return link;
  }
}

interface Frame {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly sender: Address;
  readonly where: Address;
  /** Whether the receiver was found at another address than the configured one. */
  readonly isElsewhere: boolean;
  readonly messages: readonly Message[];
  readonly bytes: Uint8Array;
}

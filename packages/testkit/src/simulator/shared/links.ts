import type { Message, NodeId } from '@raft/core';
import type { EventQueue } from './event-queue.js';
import type { SharedCounts } from './coverage.js';
import type { Rng, Range } from './rng.js';

export interface LinkProfile {
  readonly delayMs: Range;
  /** Whether frames arrive in the order in which they were sent, as on a byte stream. */
  readonly ordered: boolean;
  readonly lossRate: number;
  readonly duplicateRate: number;
  /** Fraction of the frames that arrive very late, up to `lateMs` after they were sent. */
  readonly lateRate: number;
  readonly lateMs: number;
}

/** Messages that travel together from one node to another. */
export interface Frame {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly messages: readonly Message[];
  /** How long the frame occupies its link. Later frames queue behind it. */
  readonly transmitMs: number;
  /** Called for each copy of the frame that arrives. */
  deliver(): void;
  /** Called for each copy that is in flight when its link is cut or reset. */
  interrupted?(): void;
}

/** One in-flight copy of a frame. */
export interface Flight {
  readonly messages: readonly Message[];
}

interface Link {
  /** Number of active faults that cut the link. */
  cuts: number;
  /** Incremented whenever an intact link is cut, to recognize the same outage later. */
  outage: number;
  /** Time at which the last frame on the link arrives. */
  lastArrival: number;
  /** Time at which the link has sent all queued frames. */
  freeAt: number;
  /** Number of the current connection. Frames in flight on an earlier one are lost. */
  connection: number;
}

/** The one-way links between nodes, which may delay, duplicate, reorder and drop frames. */
export class Links<Profile extends LinkProfile = LinkProfile> {
  protected readonly agenda: EventQueue;
  protected readonly rng: Rng;
  protected readonly counts: SharedCounts;
  profile: Profile;
  readonly #links = new Map<string, Link>();
  /** If set, holds the frames in flight, in the order in which they were sent. */
  flights: Set<Flight> | undefined;

  constructor(profile: Profile, agenda: EventQueue, rng: Rng, counts: SharedCounts) {
    this.profile = profile;
    this.agenda = agenda;
    this.rng = rng;
    this.counts = counts;
  }

  send(frame: Frame): void {
    const { lossRate, duplicateRate } = this.profile;
    if (this.rng.chance(lossRate)) this.counts.messagesLost += frame.messages.length;
    else this.#carry(frame);
    if (!this.rng.chance(duplicateRate)) return;
    this.counts.messagesDuplicated += frame.messages.length;
    this.#carry(frame);
  }

  /** The links that are cut, such as `1->2`. */
  get cuts(): string[] {
    return [...this.#links].flatMap(([key, { cuts }]) => (cuts > 0 ? key : []));
  }

  /** Whether both directions between two nodes are intact. */
  isOpen(a: NodeId, b: NodeId): boolean {
    return this.link(a, b).cuts === 0 && this.link(b, a).cuts === 0;
  }

  /** Cuts the link in one direction. Cuts are counted, so each needs a matching call to `restoreLink`. */
  cut(from: NodeId, to: NodeId): void {
    const link = this.link(from, to);
    if (link.cuts++ === 0) link.outage++;
  }

  restoreLink(from: NodeId, to: NodeId): void {
    const link = this.link(from, to);
    link.cuts = Math.max(0, link.cuts - 1);
  }

  /** Restores all links, and stops losing, duplicating and holding back frames. */
  heal(): void {
    for (const link of this.#links.values()) link.cuts = 0;
    this.profile = { ...this.profile, lossRate: 0, duplicateRate: 0, lateRate: 0 };
  }

  /** Drops the frames in flight on a link; later ones arrive. */
  protected reset(from: NodeId, to: NodeId): void {
    const link = this.link(from, to);
    link.connection++;
    link.lastArrival = 0;
    link.freeAt = 0;
  }

  protected link(from: NodeId, to: NodeId): Link {
    const key = `${from}->${to}`;
    let link = this.#links.get(key);
    if (link === undefined)
      this.#links.set(key, (link = { cuts: 0, outage: 0, lastArrival: 0, freeAt: 0, connection: 0 }));
    return link;
  }

  #carry(frame: Frame): void {
    const { delayMs, lateRate, lateMs, ordered } = this.profile;
    const { messages } = frame;
    const link = this.link(frame.from, frame.to);
    const isLate = this.rng.chance(lateRate);
    if (isLate) this.counts.messagesLate += messages.length;
    link.freeAt = Math.max(link.freeAt, this.agenda.now) + frame.transmitMs;
    let arrival = link.freeAt + (isLate ? this.rng.between(delayMs.max, lateMs) : this.rng.within(delayMs));
    if (arrival < link.lastArrival) {
      if (ordered) arrival = link.lastArrival;
      else this.counts.messagesReordered += messages.length;
    }
    link.lastArrival = Math.max(link.lastArrival, arrival);
    const { connection } = link;
    const flight = { messages };
    this.flights?.add(flight);
    this.agenda.at(arrival, () => {
      this.flights?.delete(flight);
      if (link.cuts === 0 && connection === link.connection) return frame.deliver();
      this.counts.messagesCut += messages.length;
      frame.interrupted?.();
    });
  }
}

import type { Message, NodeId } from '@raft/core';
import { kindOf } from './node.js';

/** A message in flight. */
export interface Envelope {
  /** Unique among the messages of a cluster. */
  readonly id: number;
  readonly message: Message;
  readonly kind: string;
}

/** A predicate that selects messages. It is called once per message, oldest first. */
export type Route = (envelope: Envelope) => boolean;

/** The links between scripted nodes, and the messages in flight. */
export class ScriptedNetwork {
  /** Ordered from oldest to newest. */
  inFlight: Envelope[] = [];
  parked: Envelope[] = [];
  /** Messages dropped since the last event because the link was cut or the node was down. Used for display. */
  lost: Envelope[] = [];
  readonly #cuts = new Set<string>();
  #count = 0;

  send(message: Message): void {
    const envelope = { id: ++this.#count, message, kind: kindOf(message) };
    if (this.isCut(message.from, message.to)) this.lost.push(envelope);
    else this.inFlight.push(envelope);
  }

  /** Returns the matching messages. Throws if there is none. */
  find(from: 'inFlight' | 'parked', matches: Route): Envelope[] {
    const found = this[from].filter(matches);
    if (found.length === 0) throw new Error(`no matching message is ${from === 'parked' ? 'parked' : 'in flight'}`);
    return found;
  }

  /** Removes and returns the matching messages. Throws if there are none. */
  take(from: 'inFlight' | 'parked', matches: Route): Envelope[] {
    const taken = this.find(from, matches);
    for (const envelope of taken) this.remove(from, envelope);
    return taken;
  }

  remove(from: 'inFlight' | 'parked', envelope: Envelope): void {
    this[from] = this[from].filter((one) => one !== envelope);
  }

  /** Parks a copy of each matching message. */
  copy(matches: Route): void {
    this.parked.push(...this.find('inFlight', matches).map((one) => ({ ...one, id: ++this.#count })));
  }

  get cuts(): readonly string[] {
    return [...this.#cuts];
  }

  isCut(from: NodeId, to: NodeId): boolean {
    return this.#cuts.has(`${from}->${to}`);
  }

  cut(from: NodeId, to: NodeId): void {
    this.#cuts.add(`${from}->${to}`);
  }

  heal(from?: NodeId, to?: NodeId): void {
    if (from === undefined) this.#cuts.clear();
    else this.#cuts.delete(`${from}->${to}`);
  }
}

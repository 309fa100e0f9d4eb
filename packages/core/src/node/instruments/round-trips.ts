import type { Message } from '../../messages.js';
import type { NodeId } from '../../types.js';

interface Trip {
  readonly term: number;
  readonly round: number;
  readonly sentAt: number;
  hasResponse: boolean;
}

/**
 * Measures round-trip time to each peer, one heartbeat round at a time. A follower responds to a new round immediately,
 * so the result does not include disk latency.
 */
export class RoundTrips {
  readonly #trips = new Map<NodeId, Trip>();
  readonly #measured: (peer: NodeId, ms: number) => void;

  constructor(measured: (peer: NodeId, ms: number) => void) {
    this.#measured = measured;
  }

  sent(messages: readonly Message[], now: number): void {
    for (const message of messages) {
      if (message.type !== 'appendEntries') continue;
      const { to, term, round } = message;
      const last = this.#trips.get(to);
      if (last?.term !== term || (last.hasResponse && round > last.round))
        this.#trips.set(to, { term, round, sentAt: now, hasResponse: false });
    }
  }

  received(messages: readonly Message[], now: number): void {
    for (const message of messages) {
      if (message.type !== 'appendEntriesResponse') continue;
      const trip = this.#trips.get(message.from);
      if (trip?.term !== message.term || trip.hasResponse || message.round < trip.round) continue;
      trip.hasResponse = true;
      // Ignore responses to later rounds. They may follow an outage, whose duration would distort the measurement.
      if (message.round === trip.round) this.#measured(message.from, now - trip.sentAt);
    }
  }
}

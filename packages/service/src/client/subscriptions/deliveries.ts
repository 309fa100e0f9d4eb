import type { WorkQueue } from '@raft/core/internal';
import type { Subscriber, Update } from './subscriber.js';

/**
 * Passes the updates of one query to its subscribers, within the client's time budget. Each listener needs its own copy of
 * the result, and the client of `cluster.app` shares the event loop with its member.
 */
export class Deliveries {
  readonly #queue: WorkQueue;
  readonly #name: string | undefined;
  /** A subscriber that gets a newer update keeps its place, so that none starves. */
  readonly #unsent = new Map<Subscriber, Update>();
  #hasRound = false;

  constructor(queue: WorkQueue, name: string | undefined) {
    this.#queue = queue;
    this.#name = name;
  }

  add(subscribers: Iterable<Subscriber>, update: Update): void {
    for (const subscriber of subscribers) this.#unsent.set(subscriber, update);
    if (!this.#hasRound) this.#startRound();
  }

  delete(subscriber: Subscriber): void {
    this.#unsent.delete(subscriber);
  }

  /** A round serves the subscribers that are waiting now. After it, the other queries get their turn. */
  #startRound(): void {
    let left = this.#unsent.size;
    this.#hasRound = left > 0;
    if (!this.#hasRound) return;
    const turns = this.#unsent.entries();
    const step = (): boolean => {
      const turn = turns.next().value;
      if (turn !== undefined) {
        const [subscriber, update] = turn;
        this.#unsent.delete(subscriber);
        void subscriber.offer(update);
        if (--left > 0) return true;
      }
      this.#startRound();
      return false;
    };
    this.#queue.add({ name: this.#name, step });
  }
}

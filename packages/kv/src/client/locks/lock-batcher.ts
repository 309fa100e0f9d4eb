import { type Clock, type Timer } from '@raft/core';
import { onAbort } from '@raft/core/internal';
import { toBinary } from '../../bytes.js';

/** The longest that a request for a lock waits for a release. */
const maxDelayMs = 5;

/** This client's part of one lock's queue. */
interface OwnQueue {
  /** The leases that hold the lock or wait for it. */
  leases: number;
  /** Each function sends one delayed request. */
  readonly delayed: (() => void)[];
  timer: Timer | undefined;
}

/**
 * Sends requests for a contended lock together with the client's next release of that lock, so that a handoff takes
 * one message and one commit. A grant that is sent alone occupies the log just before the next holder's release.
 *
 * A request is delayed only if the client has more leases in the queue than the lock has permits. Two of them must
 * then leave before its turn comes, and it is sent with the first, so no permit is idle because of the delay.
 */
export class LockBatcher {
  readonly #clock: Clock;
  readonly #queues = new Map<string, OwnQueue>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Calls `request` now or soon, in call order for each lock. An abort of `signal` ends the delay. */
  send<Result>(
    { lock, permits }: { readonly lock: Uint8Array; readonly permits: number },
    signal: AbortSignal,
    request: () => Promise<Result>,
  ): Promise<Result> {
    const queue = this.#queues.get(toBinary(lock));
    if (queue === undefined || queue.leases <= permits || signal.aborted) return request();
    queue.timer ??= this.#clock.setTimer(this.#clock.now() + maxDelayMs, () => flush(queue));
    return new Promise((resolve) => {
      const stopListening = onAbort(signal, () => flush(queue));
      queue.delayed.push(() => {
        stopListening();
        resolve(request());
      });
    });
  }

  /** Counts a lease that has joined the lock's queue. */
  joined(lock: Uint8Array): void {
    this.#queues.getOrInsert(toBinary(lock), { leases: 0, delayed: [], timer: undefined }).leases++;
  }

  /** Call this once for each {@link joined}, right after sending the lease's release. */
  left(lock: Uint8Array): void {
    const name = toBinary(lock);
    const queue = this.#queues.get(name)!;
    if (--queue.leases === 0) this.#queues.delete(name);
    flush(queue);
  }
}

function flush(queue: OwnQueue): void {
  queue.timer?.cancel();
  queue.timer = undefined;
  for (const send of queue.delayed.splice(0)) send();
}

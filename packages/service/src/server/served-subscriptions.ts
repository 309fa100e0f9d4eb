import { type Timer } from '@raft/core';
import { internalsOf, newUuid, onAbort } from '@raft/core/internal';
import type { ServiceContext } from './context.js';
import { HeldRequests } from './held-requests.js';
import { ResponseThrottle } from './throttle.js';

/** How long a subscription is kept for its client's next poll, in milliseconds. */
const parkedMs = 5000;

/**
 * How long a subscription with a slow query waits for the node to find a leader again, in milliseconds. The query has
 * probably caused the election, and would cause another at the client's next server.
 */
const recoveryMs = 5000;

/**
 * How long a subscription stays at a node without a leader after each result, in milliseconds. A leader steps down right
 * after a slow run, before it has read its successor's messages.
 */
const afterResultMs = 250;

/** Maximum polls ended per event-loop iteration. Thousands can end together, and must not delay an election. */
const endsPerIteration = 128;

/** One `node.subscribe` on behalf of a client. */
export interface ServedSubscription {
  /** The latest result, until it is sent. */
  unsent?: { readonly answer: Uint8Array | null } | { readonly error: unknown } | undefined;
  /** Ends the wait of the current poll. */
  wake?: () => void;
  /** Starts the `node.subscribe`. */
  follow?: () => () => void;
  /** Set while the `node.subscribe` runs. */
  unsubscribe?: (() => void) | undefined;
  /** `NodeRole.changes` when the latest poll arrived. */
  roleChanges: number;
  /** Until this time, the subscription stays at a node that is cut off. */
  keptUntil: number;
  /** Set once the node has been cut off for longer than its grace period. */
  wasCutOff?: boolean;
  readonly endHold: () => void;
  /** Set between two polls. */
  parked?: { readonly cursor: string; readonly expiry: Timer } | undefined;
}

/** Keeps the subscriptions of a server's clients, during and between their polls. */
export class ServedSubscriptions {
  readonly #context: ServiceContext;
  readonly #all = new Set<ServedSubscription>();
  readonly #parked = new Map<string, ServedSubscription>();
  readonly #ends = new ResponseThrottle(endsPerIteration);
  /** Distinguishes this server's cursors from cursors of other servers and earlier processes. */
  readonly #prefix = newUuid(Math.random);
  #cursors = 0;

  constructor(context: ServiceContext) {
    this.#context = context;
  }

  /** Returns undefined if the server is at capacity. */
  add(isSlow: boolean): ServedSubscription | undefined {
    if (this.#all.size >= (this.#context.options.maxSubscriptions ?? 10_000)) return undefined;
    const { clock, node, role } = this.#context;
    const subscription: ServedSubscription = {
      roleChanges: role.changes,
      keptUntil: isSlow ? clock.now() + recoveryMs : -Infinity,
      endHold: HeldRequests.of(node).hold(() => this.#release(subscription)),
    };
    this.#all.add(subscription);
    return subscription;
  }

  /** Passes the outcome of a run to the current or next poll. */
  offer(subscription: ServedSubscription, outcome: ServedSubscription['unsent']): void {
    const { clock, role } = this.#context;
    subscription.unsent = outcome;
    subscription.keptUntil = Math.max(subscription.keptUntil, clock.now() + afterResultMs);
    subscription.wake?.();
    if (subscription.parked === undefined || subscription.roleChanges === role.changes) return;
    // A slow run may have caused the election, and made the client leave. Its query would then keep two servers blocked,
    // so wait for the next poll before running it again.
    subscription.unsubscribe?.();
    subscription.unsubscribe = undefined;
  }

  #release(subscription: ServedSubscription): void {
    const { clock, node } = this.#context;
    const isRunning = internalsOf(node)?.hasStopped() === false;
    if (isRunning && clock.now() < subscription.keptUntil) return;
    subscription.wasCutOff = true;
    if (subscription.parked === undefined) subscription.wake?.();
    else this.end(subscription);
  }

  /** Resolves when there is a result to send, after `waitMs`, on an abort, or when the node is cut off. */
  async wait(subscription: ServedSubscription, waitMs: number, signal: AbortSignal): Promise<void> {
    if (subscription.unsent !== undefined || signal.aborted) return;
    const { clock } = this.#context;
    const woken = new Promise<void>((resolve) => (subscription.wake = resolve));
    const timer = clock.setTimer(clock.now() + waitMs, subscription.wake!);
    const stopListening = onAbort(signal, subscription.wake!);
    await woken;
    timer.cancel();
    stopListening();
    await new Promise<void>((resolve) => this.#ends.schedule(undefined, 1, resolve));
  }

  cancel(poll: AbortController): void {
    this.#ends.schedule(undefined, 1, () => poll.abort());
  }

  /** Keeps the subscription for the next poll, and returns the cursor with which to {@link take} it. */
  park(subscription: ServedSubscription): string {
    const { clock } = this.#context;
    const cursor = `${this.#prefix}:${++this.#cursors}`;
    subscription.parked = { cursor, expiry: clock.setTimer(clock.now() + parkedMs, () => this.end(subscription)) };
    this.#parked.set(cursor, subscription);
    return cursor;
  }

  take(cursor: string): ServedSubscription | undefined {
    const subscription = this.#parked.get(cursor);
    if (subscription === undefined) return undefined;
    this.#parked.delete(cursor);
    subscription.parked?.expiry.cancel();
    subscription.parked = undefined;
    subscription.roleChanges = this.#context.role.changes;
    return subscription;
  }

  end(subscription: ServedSubscription): void {
    if (subscription.parked !== undefined) this.take(subscription.parked.cursor);
    subscription.unsubscribe?.();
    subscription.endHold();
    this.#all.delete(subscription);
  }
}

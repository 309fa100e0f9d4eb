import type { WorkQueue } from '../../overload/work-queue.js';
import { SharedRun } from './shared-run.js';
import type { SharedRunHost } from './shared-run.js';
import type { Subscription } from './subscription.js';

/** Runs subscriptions synchronously while there is time. The others wait for their turn, and equal ones share it. */
export class SubscriptionQueue<Answer> {
  readonly work: WorkQueue;
  /** Undefined if the state machine's queries cannot be shared. */
  readonly #host: SharedRunHost<Answer> | undefined;
  /** The runs that have not started, by key. A later subscription may have to reflect a write that a started one lacks. */
  readonly #open = new Map<string, SharedRun<Answer>>();
  /** The latest run that each subscription has joined. */
  readonly #runs = new WeakMap<Subscription<Answer>, SharedRun<Answer>>();

  constructor(work: WorkQueue, host: SharedRunHost<Answer> | undefined) {
    this.work = work;
    this.#host = host;
  }

  add(subscription: Subscription<Answer>): void {
    const key = this.work.hasTime ? undefined : this.#host?.sharing.keyOf(subscription.query);
    if (key === undefined) return this.work.add(subscription);
    const open = this.#open.get(key);
    const run = open ?? new SharedRun(key, subscription.name, this.#host!, () => this.#open.delete(key));
    run.waiting.add(subscription);
    this.#runs.set(subscription, run);
    if (open !== undefined) return;
    this.#open.set(key, run);
    this.work.add(run);
  }

  /** Subscriptions can come and go faster than the queue advances, so one that ends must leave nothing behind. */
  delete(subscription: Subscription<Answer>): void {
    this.work.delete(subscription);
    const run = this.#runs.get(subscription);
    run?.waiting.delete(subscription);
    if (run?.waiting.size !== 0 || this.#open.get(run.key) !== run) return;
    this.#open.delete(run.key);
    this.work.delete(run);
  }
}

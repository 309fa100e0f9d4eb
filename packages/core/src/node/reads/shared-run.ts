import type { InContext } from '../../util/async-context.js';
import type { Work } from '../../overload/work-queue.js';
import type { ReadSet } from '../machine/changes.js';
import type { Sharing } from '../machine/sharing.js';
import type { Reader, ReadSets } from './read-sets.js';
import type { Subscription } from './subscription.js';

export interface SharedRunHost<Answer> {
  readonly sharing: Sharing;
  readonly readSets: ReadSets;
  /** The async context of the state machine, whose codec makes the copies. */
  readonly inContext: InContext;
  /** Runs the subscription's query, and records what it has read. */
  query(subscription: Subscription<Answer>): Answer | Promise<Answer>;
}

/**
 * Runs a query once for queued subscriptions that have the same key, and then passes a copy of the result to one of them
 * per step. Errors and promises are not shared, so the next subscription then runs the query itself.
 */
export class SharedRun<Answer> implements Work, Reader {
  readonly key: string;
  readonly name: string | undefined;
  /** The subscriptions that have not had their turn. */
  readonly waiting: Set<Subscription<Answer>> = new Set();
  readonly #host: SharedRunHost<Answer>;
  /** Called before the first step. */
  #onStart: (() => void) | undefined;
  readonly #turns = this.waiting.values();
  #result: { readonly copy: () => Answer; readonly reads: ReadSet } | undefined;
  /** The state has changed since the run. Those who get its result still get it, so that none starves, and then rerun. */
  #isStale = false;

  constructor(key: string, name: string | undefined, host: SharedRunHost<Answer>, onStart: () => void) {
    this.#onStart = onStart;
    this.key = key;
    this.name = name;
    this.#host = host;
  }

  refresh(): void {
    this.#isStale = true;
  }

  step(): boolean {
    this.#onStart?.();
    this.#onStart = undefined;
    const subscription = this.#turns.next().value;
    if (subscription !== undefined) {
      this.waiting.delete(subscription);
      const isAlone = this.#result === undefined && this.waiting.size === 0;
      // The caller may have modified its query since it was queued.
      const shares = !isAlone && this.#host.sharing.keyOf(subscription.query) === this.key;
      subscription.step(shares ? () => this.#resultFor(subscription) : undefined);
      if (shares && this.#isStale) subscription.refresh();
    }
    if (subscription !== undefined && this.waiting.size > 0) return true;
    this.#host.readSets.delete(this);
    this.#result = undefined;
    return false;
  }

  #resultFor(subscription: Subscription<Answer>): Answer | Promise<Answer> {
    const { inContext, readSets, sharing } = this.#host;
    if (this.#result !== undefined) {
      readSets.set(subscription, copyReads(this.#result.reads));
      return this.#result.copy();
    }
    const value = this.#host.query(subscription);
    const reads = readSets.get(subscription);
    if (value instanceof Promise || reads === undefined) return value;
    const copy = sharing.copier();
    this.#result = { copy: () => inContext(() => copy(value) as Answer), reads };
    // The waiting subscriptions are still filed under what they read before, so this run watches the changes for them.
    readSets.set(this, copyReads(reads));
    return this.#result.copy();
  }
}

const copyReads = ({ scopes, ranges }: ReadSet): ReadSet => ({ scopes, ranges: ranges.map((range) => ({ ...range })) });

import type { MachineTraits } from '../machine/traits.js';
import type { ChangeObserver, ReadRange, ReadSet, Scope } from '../machine/changes.js';
import type { Subscription } from './subscription.js';

/** A node's subscriptions, indexed by the parts of the state that they read. */
export class Subscriptions<Answer> implements ChangeObserver {
  readonly #traits: MachineTraits;
  readonly #reads = new Map<Subscription<Answer>, ReadSet>();
  /** Subscriptions without a scope rerun after every batch. */
  readonly #byScope = new Map<Scope | undefined, Set<Subscription<Answer>>>();
  readonly #byRange = new Map<string, Map<ReadRange, Subscription<Answer>>>();
  /** The scopes that have subscriptions and have changed since the last refresh. */
  readonly #stale = new Set<Scope | undefined>();
  readonly #due = new Set<Subscription<Answer>>();

  constructor(traits: MachineTraits) {
    this.#traits = traits;
  }

  /** Returns the function that ends the subscription. */
  add(query: unknown, subscription: Subscription<Answer>): () => void {
    this.#file(subscription, { scopes: [this.#traits.scopeOf?.(query)], ranges: [] });
    return () => {
      subscription.stop();
      this.#remove(subscription);
    };
  }

  /** Runs a subscription's query, and files the subscription under what the query has read, even if it throws. */
  run<Result>(query: unknown, subscription: Subscription<Answer>, run: () => Result): Result {
    const { changes, reportsReads, scopeOf } = this.#traits;
    if (changes === undefined || reportsReads !== true) return run();
    let reads: ReadSet | undefined;
    changes.startReads = () => (reads ??= { scopes: [], ranges: [] });
    try {
      const result = run();
      // A query that waits may read anything later.
      if (result instanceof Promise) reads = { scopes: [undefined], ranges: [] };
      return result;
    } finally {
      changes.startReads = undefined;
      if (this.#remove(subscription)) this.#file(subscription, reads ?? { scopes: [scopeOf?.(query)], ranges: [] });
    }
  }

  #file(subscription: Subscription<Answer>, reads: ReadSet): void {
    this.#reads.set(subscription, reads);
    for (const scope of reads.scopes)
      this.#byScope.set(scope, (this.#byScope.get(scope) ?? new Set()).add(subscription));
    for (const range of reads.ranges)
      this.#byRange.set(range.scope, (this.#byRange.get(range.scope) ?? new Map()).set(range, subscription));
  }

  #remove(subscription: Subscription<Answer>): boolean {
    const { scopes = [], ranges = [] } = this.#reads.get(subscription) ?? {};
    for (const scope of scopes) removeFrom(this.#byScope, scope, subscription);
    for (const range of ranges) removeFrom(this.#byRange, range.scope, range);
    return this.#reads.delete(subscription);
  }

  get hasRanges(): boolean {
    return this.#byRange.size > 0;
  }

  changed(scope: Scope | undefined): void {
    if (this.#byScope.has(scope)) this.#stale.add(scope);
  }

  positionChanged(scope: string, position: string): void {
    this.#byRange.get(scope)?.forEach((subscription, { high, low }) => {
      if (low <= position && position < high) this.#due.add(subscription);
    });
  }

  allChanged(): void {
    for (const subscription of this.#reads.keys()) this.#due.add(subscription);
  }

  refresh(): void {
    this.changed(undefined);
    for (const scope of this.#stale) {
      this.#stale.delete(scope);
      for (const subscription of this.#byScope.get(scope) ?? []) this.#due.add(subscription);
    }
    for (const subscription of this.#due) {
      this.#due.delete(subscription);
      subscription.refresh();
    }
  }

  observe(): void {
    this.#traits.changes?.observers.add(this);
  }

  start(): void {
    for (const subscription of this.#reads.keys()) subscription.start();
  }

  stop(): void {
    this.#traits.changes?.observers.delete(this);
    for (const subscription of this.#reads.keys()) subscription.stop();
  }
}

function removeFrom<Key, Member>(
  groups: Map<Key, Pick<Set<Member>, 'delete' | 'size'>>,
  key: Key,
  member: Member,
): void {
  const group = groups.get(key);
  if (group?.delete(member) === true && group.size === 0) groups.delete(key);
}

import type { MachineTraits } from '../machine/traits.js';
import type { ChangeObserver, Scope } from '../machine/changes.js';
import type { Subscription } from './subscription.js';

/** A node's subscriptions, indexed by the part of the state that they read. */
export class Subscriptions<Answer> implements ChangeObserver {
  readonly #traits: MachineTraits;
  /** Subscriptions without a scope rerun after every batch. */
  readonly #byScope = new Map<Scope | undefined, Set<Subscription<Answer>>>();
  /** The scopes that have subscriptions and have changed since the last refresh. */
  readonly #stale = new Set<Scope | undefined>();

  constructor(traits: MachineTraits) {
    this.#traits = traits;
  }

  /** Returns the function that ends the subscription. */
  add(query: unknown, subscription: Subscription<Answer>): () => void {
    const scope = this.#traits.scopeOf?.(query);
    const group = this.#byScope.get(scope) ?? new Set();
    this.#byScope.set(scope, group.add(subscription));
    return () => {
      subscription.stop();
      if (group.delete(subscription) && group.size === 0) this.#byScope.delete(scope);
    };
  }

  changed(scope: Scope | undefined): void {
    if (this.#byScope.has(scope)) this.#stale.add(scope);
  }

  allChanged(): void {
    for (const scope of this.#byScope.keys()) this.#stale.add(scope);
  }

  refresh(): void {
    this.changed(undefined);
    for (const scope of this.#stale) {
      this.#stale.delete(scope);
      for (const subscription of this.#byScope.get(scope) ?? []) subscription.refresh();
    }
  }

  observe(): void {
    this.#traits.changes?.observers.add(this);
  }

  start(): void {
    for (const group of this.#byScope.values()) for (const subscription of group) subscription.start();
  }

  stop(): void {
    this.#traits.changes?.observers.delete(this);
    for (const group of this.#byScope.values()) for (const subscription of group) subscription.stop();
  }
}

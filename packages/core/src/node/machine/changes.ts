import type { Clock } from '../../clock.js';

/** The key under which a state machine offers its {@link Changes}. A wrapper such as `{ ...machine }` keeps it. */
export const CHANGES: unique symbol = Symbol.for('raft.changes');

/** Names a part of the state, such as one object. */
export type Scope = string | symbol;

export interface ChangeObserver {
  readonly clock: Clock;
  changed(scope: Scope): void;
  allChanged(): void;
}

export interface Queryable {
  readonly query: unknown;
}

/** Lets a state machine tell its node which parts of the state change, so that other subscriptions are not rerun. */
export class Changes {
  /** The method that `scopeOf` describes. */
  readonly query: unknown;
  readonly scopeOf: (query: unknown) => Scope | undefined;
  /** Usually one node, but the nodes of different groups may share a state machine. */
  readonly observers: Set<ChangeObserver>;

  /** `inner` belongs to a state machine inside `machine`, and reports to the same observers. */
  constructor(machine: Queryable, scopeOfQuery: Changes['scopeOf'], inner?: Changes) {
    this.query = machine.query;
    this.scopeOf = scopeOfQuery;
    this.observers = inner?.observers ?? new Set();
  }

  /** The node's clock, if there is a node. `attach` provides it too late for the restore at startup. */
  get clock(): Clock | undefined {
    return this.observers.values().next().value?.clock;
  }

  report(scope: Scope): void {
    for (const observer of this.observers) observer.changed(scope);
  }

  reportAll(): void {
    for (const observer of this.observers) observer.allChanged();
  }
}

export function changesOf(machine: object): Changes | undefined {
  return Reflect.get(machine, CHANGES) as Changes | undefined;
}

/** Returns undefined if the query may read any part of the state, as when a wrapper has replaced the `query` method. */
export function scopeOf(machine: Queryable, query: unknown): Scope | undefined {
  const changes = changesOf(machine);
  return changes?.query === machine.query ? changes?.scopeOf(query) : undefined;
}

/** Names a part of the state, such as one object. */
export type Scope = string | symbol;

/** The positions from `low` up to, but not including, `high` in one order, such as an index. */
export interface ReadRange {
  readonly scope: string;
  readonly low: string;
  readonly high: string;
}

/** What a query's result depends on. An undefined scope stands for the whole state. */
export interface ReadSet {
  readonly scopes: (Scope | undefined)[];
  readonly ranges: ReadRange[];
}

export interface ChangeObserver {
  readonly hasRanges?: boolean;
  positionChanged?(scope: string, position: string): void;
  changed(scope: Scope): void;
  allChanged(): void;
}

/** Lets a state machine tell its node which parts of the state change, so that other subscriptions are not rerun. */
export class Changes {
  /** Usually one node, but the nodes of different groups may share a state machine. */
  readonly observers: Set<ChangeObserver> = new Set();
  /** Present while a subscription's query runs. A state machine that calls it must add everything that the query reads. */
  startReads: (() => ReadSet) | undefined;

  /** Whether anyone needs {@link reportPosition}. */
  get hasRanges(): boolean {
    for (const observer of this.observers) if (observer.hasRanges === true) return true;
    return false;
  }

  /** A row has entered or left this position. */
  reportPosition(scope: string, position: string): void {
    for (const observer of this.observers) observer.positionChanged?.(scope, position);
  }

  report(scope: Scope): void {
    for (const observer of this.observers) observer.changed(scope);
  }

  reportAll(): void {
    for (const observer of this.observers) observer.allChanged();
  }
}

/** Names a part of the state, such as one object. */
export type Scope = string | symbol;

export interface ChangeObserver {
  changed(scope: Scope): void;
  allChanged(): void;
}

/** Lets a state machine tell its node which parts of the state change, so that other subscriptions are not rerun. */
export class Changes {
  /** Usually one node, but the nodes of different groups may share a state machine. */
  readonly observers: Set<ChangeObserver> = new Set();

  report(scope: Scope): void {
    for (const observer of this.observers) observer.changed(scope);
  }

  reportAll(): void {
    for (const observer of this.observers) observer.allChanged();
  }
}

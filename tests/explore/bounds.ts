import { cached } from './values.js';

/** How often each kind of step may happen in one run, on all nodes together. */
export const boundNames = [
  // The election timer of a follower or candidate fires.
  'timeouts',
  // A leader finds that it has not heard from a quorum (Check Quorum).
  'quorumTimeouts',
  'heartbeats',
  // All clocks advance by just over half the minimum election timeout. Without this bound, timers fire at any time.
  'clockSteps',
  'writes',
  'reads',
  // A leader that has not needed its lease so far gets a lease read. Without this bound, the first leader has had one.
  'leaseReads',
  'changes',
  'transfers',
  'snapshots',
  // A node restarts, and loses the writes that its disk has not completed.
  'crashes',
  'lostDisks',
  // A node restarts from a copy of its disk that was made before the first step.
  'reverts',
  // A node restarts, and cannot read its snapshot.
  'corruptSnapshots',
  'fullDisks',
  // The transport tells a follower that its leader has disconnected, whether or not that is true.
  'disconnects',
  // A node reports a slow run of a command, which makes it tolerate a silent leader.
  'slowRuns',
  // The same, but the tolerance outlasts the time that the cluster has to recover.
  'longRuns',
  // Single messages that are lost. In addition, any set of nodes may be unreachable during any event.
  'losses',
  // A message or a disk operation is overtaken by any number of later steps. Infinity allows every order.
  'delays',
  'duplicates',
  // A node handles a message together with its next event, without a flush in between.
  'batches',
] as const;

export type BoundName = (typeof boundNames)[number];
export type Bounds = Readonly<Partial<Record<BoundName, number>>>;

/** The unspent part of the bounds. Equal budgets are the same object, so that `id` can stand for one. */
export class Budget {
  static readonly all: Budget[] = [];
  static readonly #byCounts = new Map<string, Budget>();
  readonly id: number = Budget.all.push(this) - 1;
  readonly #counts: readonly number[];
  readonly #after = new Map<BoundName, Budget>();

  static of(bounds: Bounds): Budget {
    const counts = boundNames.map((name) => bounds[name] ?? 0);
    return cached(Budget.#byCounts, counts.join(), () => new Budget(bounds, counts));
  }

  private constructor(bounds: Bounds, counts: readonly number[]) {
    this.#counts = counts;
    for (const name of boundNames) {
      const count = bounds[name] ?? 0;
      if (count > 0) this.#after.set(name, count === Infinity ? this : Budget.of({ ...bounds, [name]: count - 1 }));
    }
  }

  /** Returns undefined if the bound is used up. */
  spend(name: BoundName | undefined): Budget | undefined {
    return name === undefined ? this : this.#after.get(name);
  }

  /** Whether this budget allows every run that `other` allows. */
  covers(other: Budget): boolean {
    return this === other || this.#counts.every((count, position) => count >= other.#counts[position]!);
  }
}

import type { Clock } from '../../clock.js';
import { noteSlowCall } from '../../util/blocked-loop.js';
import type { SlowCall } from '../../util/blocked-loop.js';

/** A shorter block may well be an ordinary garbage collection. */
const MIN_SLOW_MS = 100;

/** The totals of a command or query since the node started. */
export interface CallCost {
  readonly kind: 'command' | 'query';
  /** A name from the definition, or `$alarm` or `$rows`. It is never a caller's input. */
  readonly name: string;
  readonly runs: number;
  readonly totalMs: number;
}

export interface CostsHost {
  readonly clock: Clock;
  readonly raft: { readonly electionTimeoutMs: { readonly min: number } };
}

/** `earlier` has the totals before this run, if the call has a name. */
type OnSlowCall = (call: SlowCall, earlier: Pick<CallCost, 'runs' | 'totalMs'> | undefined) => void;

/**
 * Times every command and query on a node. Sampling would miss the one call that causes an election. The times are elapsed times,
 * so they include a garbage collection or a pause of the process. An asynchronous method is timed up to its first `await`.
 */
export class CallCosts {
  readonly #host: CostsHost;
  readonly #onSlowCall: OnSlowCall;
  readonly #totals: Record<CallCost['kind'], Map<string, { runs: number; totalMs: number }>> = {
    command: new Map(),
    query: new Map(),
  };

  constructor(host: CostsHost, onSlowCall: OnSlowCall) {
    this.#host = host;
    this.#onSlowCall = onSlowCall;
  }

  now(): number {
    return this.#host.clock.now();
  }

  /**
   * Records a run that ends now. `name` must come from the definition, which bounds the memory and the labels of the
   * metrics. Returns the current time, so that consecutive runs need only one reading of the clock each.
   */
  ran(kind: CallCost['kind'], name: string, from: number): number {
    const to = this.now();
    let total = this.#totals[kind].get(name);
    if (total === undefined) this.#totals[kind].set(name, (total = { runs: 0, totalMs: 0 }));
    const isSlow = this.#isSlow(to - from);
    if (isSlow) this.#report({ kind, name, from, to }, total);
    total.runs++;
    total.totalMs += to - from;
    // The time of the logger is not part of the next run.
    return isSlow ? this.now() : to;
  }

  /** Like `ran`, for a handwritten state machine. Its calls have no names, so only a slow one is of interest. */
  methodRan(name: 'apply' | 'query', from: number): void {
    const to = this.now();
    if (this.#isSlow(to - from)) this.#report({ kind: 'method', name, from, to }, undefined);
  }

  /** Includes the names that have not run, because Prometheus does not see the increase with which a series begins. */
  list(commands: readonly string[] = [], queries: readonly string[] = []): CallCost[] {
    const listOf = (kind: CallCost['kind'], defined: readonly string[]): CallCost[] =>
      [...new Set([...defined, ...this.#totals[kind].keys()])].map((name) => ({
        kind,
        name,
        ...(this.#totals[kind].get(name) ?? { runs: 0, totalMs: 0 }),
      }));
    return [...listOf('command', commands), ...listOf('query', queries)];
  }

  /** Half of the election timeout gives notice before a call that grows with the data begins to cause elections. */
  #isSlow(ms: number): boolean {
    return ms >= MIN_SLOW_MS && ms >= this.#host.raft.electionTimeoutMs.min / 2;
  }

  #report(...[call, earlier]: Parameters<OnSlowCall>): void {
    noteSlowCall(this.#host.clock, call);
    this.#onSlowCall(call, earlier);
  }
}

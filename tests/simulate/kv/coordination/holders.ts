import type { LogIndex } from '@raft/core';
import { must } from '../../../../packages/testkit/src/simulator/shared/violation.js';
import type { CoordinationScene } from './scene.js';
import type { Timeline } from './timeline.js';

/** A client's belief that it holds a lease, and with it perhaps a lock. */
export interface Holding {
  /** The lease id, which is also the fencing token. */
  readonly id: LogIndex;
  readonly lock: string | undefined;
  /** How many may hold the lock. Default 1. */
  readonly permits?: number;
  /** The true time at which the client asked for it. */
  readonly askedAt: number;
  isHeld(): boolean;
}

/**
 * Checks in true time that what clients believe is safe. A belief can become wrong only when it starts or when a
 * command is applied, so checking at those moments covers all others. Paused clients are included: their clocks run.
 */
export class Holders {
  readonly #scene: CoordinationScene;
  readonly #timeline: Timeline;
  readonly #holdings = new Set<Holding>();
  /** For each lock, the token of the latest job. */
  readonly #tokens = new Map<string, LogIndex>();
  /** For each lock, the highest token that the external resource behind it has seen. */
  readonly #fences = new Map<string, LogIndex>();

  constructor(scene: CoordinationScene, timeline: Timeline) {
    this.#scene = scene;
    this.#timeline = timeline;
  }

  /** Throws {@link Violation}. Returns a function to call when the client gives the lease up. */
  add(holding: Holding): () => void {
    const { id, lock, permits = 1 } = holding;
    if (permits > 1) this.#checkBound(holding, permits);
    else if (lock !== undefined && this.#isBinding(holding)) {
      const other = [...this.#holdings].find((one) => one.lock === lock && this.#isBinding(one));
      must(other === undefined, () => `mutual exclusion: ${other?.id} and ${id} both hold lock ${lock}`);
      const last = this.#tokens.get(lock) ?? 0;
      must(id > last, () => `token order: lock ${lock} is held with token ${id} after token ${last}`);
      this.#tokens.set(lock, id);
      this.#scene.coverage.counts.locksAcquired++;
    }
    this.#holdings.add(holding);
    this.check();
    return () => void this.#holdings.delete(holding);
  }

  /** Throws {@link Violation} if a client relies on a lease that has ended, or on a lock that is not its turn. */
  check(): void {
    const { model } = this.#timeline;
    for (const holding of this.#holdings) {
      const { id, lock } = holding;
      const isTrue = lock === undefined ? model.leases.has(id) : model.holdersOf(lock).includes(id);
      if (isTrue || !this.#isBinding(holding)) continue;
      must(model.leases.has(id), () => `lease ${id} has ended, but its client still believes that it holds it`);
      must(
        false,
        () => `FIFO order: ${id} holds lock ${lock} before its turn, after ${model.holdersOf(lock ?? '').join()}`,
      );
    }
  }

  /** Writes to a resource that rejects older tokens. It must never turn the rightful holder away. */
  writeFenced(lock: string, holding: Holding): void {
    const fence = this.#fences.get(lock) ?? 0;
    if (holding.id >= fence) return void this.#fences.set(lock, holding.id);
    must(
      !this.#isBinding(holding),
      () => `the holder of ${lock} has token ${holding.id}, but ${fence} was used before`,
    );
    this.#scene.coverage.counts.staleWritesFenced++;
  }

  #checkBound(holding: Holding, permits: number): void {
    const { lock } = holding;
    const ids = [...this.#holdings, holding].flatMap((one) =>
      one.lock === lock && this.#isBinding(one) ? one.id : [],
    );
    must(ids.length <= permits, () => `semaphore bound: ${ids.join()} all hold lock ${lock}`);
    if (ids.length === permits) this.#scene.coverage.counts.semaphoresFull++;
  }

  /** A jump of a node's monotonic clock voids the deadlines of existing leases. Only the fencing token helps then. */
  #isBinding(holding: Holding): boolean {
    return this.#timeline.jumpsSince(holding.askedAt) === 0 && holding.isHeld();
  }
}

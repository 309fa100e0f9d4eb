import { Coverage } from '../../packages/testkit/src/simulator/node/coverage.js';
import { EventQueue } from '../../packages/testkit/src/simulator/shared/event-queue.js';
import type { RunResult } from '../../packages/testkit/src/simulator/shared/options.js';
import type { Trace } from '../../packages/testkit/src/simulator/shared/trace.js';
import { must } from '../../packages/testkit/src/simulator/shared/violation.js';

const POLL_MS = 50;

/** The virtual clock, the log, the counters and the outcome of one run. */
export class BaseWorld {
  readonly agenda: EventQueue = new EventQueue();
  readonly coverage: Coverage = new Coverage([]);
  readonly trace: Trace;
  violation: Error | undefined;

  constructor(trace: Trace) {
    this.trace = trace;
  }

  count(name: string): void {
    const counts: Record<string, number> = this.coverage.counts;
    counts[name] = (counts[name] ?? 0) + 1;
  }

  note(text: () => string): void {
    this.trace.note(this.agenda.now, text);
  }

  violated(error: unknown): void {
    this.violation ??= error instanceof Error ? error : new Error(String(error));
  }

  after(delayMs: number, task: () => void): void {
    this.agenda.after(delayMs, task);
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.after(ms, resolve));
  }

  /** Polls until `obstacle` returns undefined, and fails the run with the last obstacle if that takes too long. */
  async waitFor(obstacle: () => string | undefined, maxMs = 60_000): Promise<void> {
    const deadline = this.agenda.now + maxMs;
    for (let reason = obstacle(); reason !== undefined; reason = obstacle()) {
      must(this.agenda.now < deadline, () => `${maxMs} ms after the faults, ${reason}`);
      await this.sleep(POLL_MS);
    }
  }

  /** Ends the log, and returns the result of the run. */
  result(seed: number, operations: number, plannedFaults: number): RunResult {
    const { agenda, coverage, trace, violation: failure } = this;
    if (failure !== undefined) this.note(() => `FAILED: ${failure.message}`);
    const [virtualMs, log] = [agenda.now, trace.lines ?? []];
    return {
      seed,
      hash: trace.hash,
      failure,
      counts: coverage.counts,
      virtualMs,
      steps: agenda.steps,
      operations,
      plannedFaults,
      log,
    };
  }
}

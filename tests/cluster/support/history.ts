import { checkLinearizable } from '@raft/testkit';
import type { Operation } from '@raft/testkit';

/** The observed effect of a call. `isCertain` is false if its outcome is unknown. */
export interface Seen extends Pick<Operation, 'op' | 'value' | 'expected' | 'output' | 'ok'> {
  readonly isCertain: boolean;
}

/** Records the operations of concurrent callers for a linearizability check. */
export class History {
  readonly operations: Operation[] = [];
  readonly counts = { done: 0, unknown: 0, notDone: 0 };

  /** Runs and records a call. `call` returns undefined if it definitely had no effect and read nothing. */
  async record(client: string, key: string, call: () => Promise<Seen | undefined>): Promise<void> {
    const calledAt = nanoseconds();
    const seen = await call();
    if (seen === undefined) {
      this.counts.notDone++;
      return;
    }
    const { isCertain, ...operation } = seen;
    this.counts[isCertain ? 'done' : 'unknown']++;
    this.operations.push({ client, key, ...operation, call: calledAt, return: isCertain ? nanoseconds() : null });
  }

  get keys(): string[] {
    return [...new Set(this.operations.map((operation) => operation.key))];
  }

  /** Returns a report for each key whose operations are not linearizable. */
  problems(): string[] {
    return checkLinearizable(this.operations).map((anomaly) => anomaly.report);
  }
}

const nanoseconds = (): number => Math.round(performance.now() * 1_000_000);

import type { JobContext } from '@raft/core';

export interface ManualJob {
  readonly job: (context: JobContext) => Promise<string>;
  /** The context of each run so far. */
  readonly runs: JobContext[];
  /** Resolves when the first run starts. */
  readonly started: Promise<JobContext>;
  /** Ends the latest run. */
  finish(): void;
  fail(error: Error): void;
}

/** A job that runs until the test ends it, even if its signal aborts. */
export function manualJob(): ManualJob {
  let onStart!: (context: JobContext) => void;
  const manual: ManualJob = {
    runs: [],
    started: new Promise((resolve) => (onStart = resolve)),
    finish: () => {},
    fail: () => {},
    job: (context) =>
      new Promise((resolve, reject) => {
        manual.runs.push(context);
        manual.finish = () => resolve('finished');
        manual.fail = reject;
        onStart(context);
      }),
  };
  return manual;
}

export function aborted(signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => (signal.aborted ? resolve() : signal.addEventListener('abort', () => resolve())));
}

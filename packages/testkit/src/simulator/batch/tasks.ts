import { openSync, writeSync } from 'node:fs';
import { parentPort } from 'node:worker_threads';
import type { RunResult } from '../shared/options.js';
import { execute } from './levels.js';
import type { Levels, Run } from './levels.js';
import { failureReport } from './report.js';

/** A task for a worker thread. */
export type Task =
  | { readonly run: Run }
  /** Shrinks a failed run and returns the lines of its report. */
  | {
      readonly report: RunResult;
      readonly run: Run;
      readonly logFolder: string;
      readonly command: string | undefined;
    }
  /** Reruns a simulation that hangs, writing each event to a file immediately. */
  | { readonly record: Run; readonly path: string };

async function answer(levels: Levels, task: Task): Promise<unknown> {
  if ('report' in task) return failureReport(levels, task.run, task.report, task.logFolder, task.command);
  if ('record' in task) {
    const file = openSync(task.path, 'w');
    await execute(levels, { ...task.record, log: (line) => writeSync(file, `${line}\n`) });
    return undefined;
  }
  const result = await execute(levels, task.run);
  // Only a failed run needs its history, which is large to send.
  return result.failure === undefined ? { ...result, history: [] } : result;
}

/** Runs the tasks that the main thread sends to this worker thread. */
export function serveTasks(levels: Levels): void {
  parentPort?.on('message', (task: Task) => {
    // oxlint-disable-next-line unicorn/require-post-message-target-origin -- this is a worker thread, not a window
    void answer(levels, task).then((result) => parentPort?.postMessage(result));
  });
  // oxlint-disable-next-line unicorn/require-post-message-target-origin -- this is a worker thread, not a window
  parentPort?.postMessage('ready');
}

// The public entry point is apart from `batch.ts`, whose declarations need the types of Node.js.
import { Worker } from 'node:worker_threads';
import { runBatch } from './batch.js';
import { packageLevels } from './levels.js';
import type { BatchOptions } from './options.js';

/**
 * Runs many seeds, stops at the first failure and reports how to reproduce it. Returns the exit code. Throws a
 * RangeError for invalid options.
 *
 * `print` receives each line of the report.
 */
export function simulateMany(options: BatchOptions, print: (line: string) => void): Promise<number> {
  const startWorker = (): Worker => new Worker(new URL('worker.js', import.meta.url));
  return runBatch(options, { levels: packageLevels, startWorker }, print);
}

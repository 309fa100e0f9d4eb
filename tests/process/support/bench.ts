import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';

const program = join(import.meta.dirname, '../../../bench/main.mjs');

/** Runs a benchmark and returns its results. Rejects if the benchmark reports a failure. */
export async function runBenchmark<Result>(name: string, args: readonly string[]): Promise<Result[]> {
  const { stdout } = await promisify(execFile)(process.execPath, [program, name, '--json', ...args]);
  return (JSON.parse(stdout) as { results: Result[] }).results;
}

import { mkdirSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import type { Worker } from 'node:worker_threads';
import { checkOptions, checkInteger, MAX_SEED } from '../shared/options.js';
import type { RunResult } from '../shared/options.js';
import { execute } from './levels.js';
import type { Levels, Run } from './levels.js';
import type { BatchOptions } from './options.js';
import { failureReport, replay, summary } from './report.js';
import type { Totals } from './report.js';
import { inThread } from './thread.js';

interface Batch extends Omit<BatchOptions, 'level'> {
  /** Only `pnpm simulate` offers levels other than `node` and `core`, because they run no code of the caller's. */
  readonly level?: string | undefined;
}

/** The levels that a batch can choose from. */
interface Engine {
  readonly levels: Levels;
  /** Starts a thread that calls `serveTasks` with the same levels. */
  readonly startWorker: () => Worker;
}

/** A run that ended without a result, by a timeout or a crash of its thread. */
interface Unfinished {
  readonly unfinished: Run;
  readonly why: string;
}

export async function runBatch(options: Batch, engine: Engine, print: (line: string) => void): Promise<number> {
  const { level = 'node', stateMachine, storage } = options;
  const { levels } = engine;
  if (!Object.hasOwn(levels, level))
    throw new RangeError(`invalid level "${level}": must be one of ${Object.keys(levels).join(', ')}`);
  if (level !== 'node' && (stateMachine ?? storage) !== undefined)
    throw new RangeError(`the stateMachine and storage options are not supported at the ${level} level`);
  checkInteger('from', options.from, 0, MAX_SEED);
  checkInteger('seeds', options.seeds, 1, MAX_SEED + 1 - options.from);
  if (options.checkpoints === true && levels[level]!.hasCheckpoints !== true)
    throw new RangeError('checkpoints can be simulated only at the node level');
  if (options.nodes !== undefined) checkInteger('nodes', options.nodes, 1, 9);
  if (options.workers !== undefined) checkInteger('workers', options.workers, 1, 64);
  if (options.onlyFaults !== undefined) {
    if (options.seeds > 1)
      throw new RangeError(
        'selecting faults requires a single seed (seeds must be 1), because each seed generates different faults',
      );
    checkOptions(optionsOf(options, options.from), levels[level]!.drawProfile);
  }
  const start = performance.now();
  const coverage = levels[level]!.coverage({
    isKvStore: stateMachine === undefined,
    isOnDisk: options.checkpoints === true,
  });
  const totals: Totals = { seeds: 0, steps: 0, virtualMs: 0, operations: 0 };
  const failed = await runAll(options, engine, (result) => {
    coverage.add(result);
    totals.seeds++;
    totals.steps += result.steps;
    totals.virtualMs += result.virtualMs;
    totals.operations += result.operations ?? 0;
    const { recoveryMs: ms = 0, seed } = result;
    if (ms > (totals.longestRecovery?.ms ?? 0)) totals.longestRecovery = { ms, seed };
    for (const line of result.log) print(line);
    if (options.hashes === true) print(`${result.seed} ${result.hash}`);
  });
  if (failed !== undefined) {
    await report(options, engine, failed, print);
    return 1;
  }
  for (const line of summary(totals, coverage, (performance.now() - start) / 1000)) print(line);
  return options.demandCoverage === true && coverage.missing.length > 0 ? 1 : 0;
}

/** Reports a failure. The seed is printed first, because shrinking can be slow and can itself fail if the run hangs. */
async function report(
  options: Batch,
  engine: Engine,
  failed: RunResult | Unfinished,
  print: (line: string) => void,
): Promise<void> {
  const { logFolder = 'reports', command, onlyFaults } = options;
  const isUnfinished = 'unfinished' in failed;
  if (!isUnfinished) for (const line of failed.log) print(line);
  const run = isUnfinished ? failed.unfinished : optionsOf(options, failed.seed);
  print(`seed ${run.seed} failed: ${isUnfinished ? failed.why : failed.failure?.message}`);
  if (options.brief === true) return;
  print(`to reproduce: ${replay(run, onlyFaults, command)}`);
  if (isUnfinished) {
    mkdirSync(logFolder, { recursive: true });
    const path = join(logFolder, `simulation-${run.seed}.log`);
    // The run takes longer when it logs every event.
    const seedTimeoutMs = Math.max(5000, 2 * timeoutOf(options));
    await inThread(engine.startWorker(), seedTimeoutMs, (ask) => ask({ record: run, path })).catch(() => 'as before');
    print(`partial event log: ${path}`);
    return;
  }
  print('shrinking the list of faults …');
  const lines = isInThisThread(options)
    ? await failureReport(engine.levels, run, failed, logFolder, command)
    : await inThread(engine.startWorker(), timeoutOf(options), (ask) =>
        ask({ report: failed, run, logFolder, command }),
      ).catch((error: Error) => [`shrinking failed: ${error.message}`]);
  for (const line of lines as string[]) print(line);
}

function optionsOf(
  { level = 'node', nodes, checkpoints, onlyFaults, printLog, stateMachine, storage }: Batch,
  seed: number,
): Run {
  return { level, seed, nodes, checkpoints, onlyFaults, log: printLog, stateMachine, storage };
}

/** Returns the first failure, if any. */
async function runAll(
  options: Batch,
  engine: Engine,
  passed: (result: RunResult) => void,
): Promise<RunResult | Unfinished | undefined> {
  const workers = Math.min(options.workers ?? availableParallelism(), options.seeds);
  let next = options.from;
  let failed: RunResult | Unfinished | undefined;
  /** Runs seeds one after the other until none is left or one has failed. Each thread has one lane. */
  const lane = async (run: (options: Run) => Promise<RunResult | Unfinished>): Promise<void> => {
    while (next < options.from + options.seeds && failed === undefined) {
      const result = await run(optionsOf(options, next++));
      if (!('unfinished' in result) && result.failure === undefined) passed(result);
      else failed ??= result;
    }
  };
  const inItsThread = (): Promise<void> =>
    inThread(engine.startWorker(), timeoutOf(options), (ask) =>
      lane((run) =>
        (ask({ run }) as Promise<RunResult>).catch(({ message }: Error) => ({ unfinished: run, why: message })),
      ),
    );
  if (isInThisThread(options)) await lane((run) => execute(engine.levels, run));
  else await Promise.all(Array.from({ length: workers }, inItsThread));
  return failed;
}

/** A state machine or storage under test consists of functions, which cannot be sent to another thread. */
const isInThisThread = ({ workers, stateMachine, storage }: Batch): boolean =>
  workers === 1 || stateMachine !== undefined || storage !== undefined;

const timeoutOf = ({ seedTimeoutMs = 300_000 }: Batch): number => seedTimeoutMs;

// How the survey samples a case.
import { once } from 'node:events';
import { closeSync, mkdtempSync, openSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { pathToFileURL } from 'node:url';
import { importFrom, start, workerProgram } from '../harness/processes.mjs';
import { range } from './inputs.mjs';

/** @typedef {{ checkout: string, directory: string, group: string, only: string, rounds: number, seconds: number }} Settings */

/**
 * The times are microseconds of CPU time per call.
 * @typedef {{ group: string, name: string, size: number, ours: number, baseline: number, sqlite?: number | undefined }} Result
 */

/**
 * @typedef {object} Jobs
 * @property {() => unknown} ours
 * @property {number} [calls] How many concurrent calls `ours` makes. Each baseline makes one.
 * @property {() => unknown} baseline
 * @property {() => unknown} [sqlite]
 * @property {() => unknown} [end]
 */

/** A loaded machine must not cause timeouts. */
export const patient = { timeoutMs: 120_000 };

/** Baselines are simple, so their samples can be this many times shorter. */
const BASELINE_DIVISOR = 8;
const WARM_UP_SAMPLES = 8;
/** A sample that takes less than this share of the best time so far prolongs the sampling. */
const GAIN = 0.9;

/** @type {(calls: number, call: (at: number) => unknown) => { calls: number, ours: () => Promise<unknown> }} */
export const together = (calls, call) => ({ calls, ours: () => Promise.all(range(calls, call)) });

/**
 * Small calls run concurrently, so that the fixed cost of a round does not hide their own.
 * @param {unknown} value
 */
export const callsFor = (value) => Math.max(1, Math.min(32, Math.floor(50_000 / JSON.stringify(value).length)));

/** What the cases of one group use to load the packages, and to measure and report. */
export class Survey {
  #settings;
  #emit;

  /**
   * @param {Settings} settings
   * @param {(result: Result) => void} emit
   */
  constructor(settings, emit) {
    this.#settings = settings;
    this.#emit = emit;
    this.checkout = settings.checkout;
  }

  /** @param {string} name A package without its scope. */
  load(name) {
    return importFrom(`@raft/${name}`, this.checkout);
  }

  /** Creates a directory. */
  scratch() {
    return mkdtempSync(join(this.#settings.directory, 'data-'));
  }

  /**
   * Optimizes the code that all calls share, for which the first case would otherwise pay.
   * @param {() => unknown} job
   */
  async warmUp(job) {
    await sample(job, WARM_UP_SAMPLES * this.#settings.seconds);
  }

  /**
   * The samples of the jobs alternate. The lowest counts, because the compiler and the garbage collector only add time.
   * @param {string} name `N` stands for the size.
   * @param {number[]} sizes
   * @param {(size: number) => Jobs | Promise<Jobs>} prepare
   */
  async measure(name, sizes, prepare) {
    const { group, rounds, seconds } = this.#settings;
    for (const size of this.#selects(name) ? sizes : []) {
      const { calls = 1, end, ...jobs } = await prepare(size);
      /** @type {Record<string, number>} */
      const best = {};
      for (let round = 0, gainedIn = 0; round < rounds && round <= gainedIn + 2; round++)
        for (const [kind, job] of Object.entries(jobs)) {
          const time = await sample(job, kind === 'ours' ? seconds : seconds / BASELINE_DIVISOR);
          if (kind === 'ours' && time < GAIN * best.ours) gainedIn = round;
          best[kind] = Math.min(best[kind] ?? Infinity, time);
        }
      await end?.();
      this.#emit({ group, name, size, ours: best.ours / calls, baseline: best.baseline, sqlite: best.sqlite });
    }
  }

  /**
   * Runs Node.js once with each list of arguments. `ours` includes the time of this process, which has the server.
   * @param {string} name
   * @param {number} size
   * @param {{ ours: string[], baseline: string[] }} programs
   */
  async measureProcess(name, size, { ours, baseline }) {
    if (!this.#selects(name)) return;
    const output = join(this.scratch(), 'output');
    const before = cpuTime();
    const time = (await cpuTimeOf(ours, output)) + cpuTime() - before;
    this.#emit({ group: this.#settings.group, name, size, ours: time, baseline: await cpuTimeOf(baseline, output) });
  }

  /** @param {string} name */
  #selects(name) {
    return new RegExp(this.#settings.only).test(name);
  }
}

function cpuTime() {
  const { user, system } = process.cpuUsage();
  return user + system;
}

/**
 * Returns the CPU time of one run. The batches grow, because reading that time is a system call.
 * @type {(job: () => unknown, seconds: number) => Promise<number>}
 */
async function sample(job, seconds) {
  const before = cpuTime();
  let runs = 0;
  for (let batch = 1; runs === 0 || cpuTime() - before < 1e6 * seconds; batch = Math.ceil(runs / 4)) {
    for (let at = 0; at < batch; at++) {
      const result = job();
      if (result instanceof Promise) await result;
    }
    runs += batch;
  }
  return (cpuTime() - before) / runs;
}

/** @type {(args: string[], output: string) => Promise<number>} */
async function cpuTimeOf(args, output) {
  const file = openSync(output, 'w');
  const hook = pathToFileURL(workerProgram('survey-cpu')).href;
  const child = start(process.execPath, ['--import', hook, ...args], ['ignore', file, 'pipe', 'pipe']);
  closeSync(file);
  const [errors, time, [code]] = await Promise.all([
    child.stderr && text(child.stderr),
    text(/** @type {import('node:stream').Readable} */ (child.stdio[3])),
    once(child, 'close'),
  ]);
  if (code !== 0) throw new Error(`${args.join(' ')} failed: ${errors}`);
  return Number(time);
}

import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { root } from '../packages.mjs';
import { hash } from './inputs.mjs';
import { watchWorkerExits } from './worker-exits.mjs';

/** @import { TestCase, TestModule, TestSpecification } from 'vitest/node' */
/** @import { Inputs } from './inputs.mjs' */

/**
 * What all runs of a test file with the same inputs have shown. A file with both fields is flaky.
 * @typedef {object} Result
 * @property {{ passed: number, skipped: string[] }} [pass]
 * @property {string} [failure]
 */

/**
 * @typedef {object} Entry
 * @property {string} file
 * @property {string} path Where the result is stored.
 * @property {() => string | undefined} findEdited
 * @property {Result} earlier
 * @property {Result} current The result of this run.
 */

/** @typedef {{ message?: string, stack?: string | undefined, diff?: string | undefined, VITEST_TEST_PATH?: string }} Failure */

const directory = join(root, 'reports/long');

/** @param {Result} result */
function stateOf({ pass, failure }) {
  if (failure === undefined) return pass === undefined ? 'unfinished' : 'passed';
  return pass === undefined ? 'failed' : 'flaky';
}

/** A Vitest reporter that stores each file's result as soon as it is known, so that a later run can continue. */
export class Journal {
  #inputs;
  #conditions;
  /** @type {Map<string, Entry>} By module id. */
  #entries = new Map();
  /** @type {Set<string>} */
  #running = new Set();
  #lastEnded = '';
  #isInterrupted = false;

  /**
   * @param {Inputs} inputs
   * @param {unknown[]} conditions The settings that a result depends on, such as the seed.
   */
  constructor(inputs, conditions) {
    this.#inputs = inputs;
    this.#conditions = conditions;
    mkdirSync(directory, { recursive: true });
  }

  /**
   * Loads the earlier results of the files, or with `fresh` deletes them. Returns the files that have yet to pass.
   * @param {TestSpecification[]} files
   * @param {{ fresh: boolean }} options
   */
  resume(files, { fresh }) {
    const remaining = files.filter(({ moduleId }) => {
      const file = relative(root, moduleId).replaceAll('\\', '/');
      const inputs = this.#inputs.of(file);
      const path = join(directory, `${hash(file, inputs.hash, this.#conditions)}.json`);
      if (fresh) rmSync(path, { force: true });
      const earlier = existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : {};
      this.#entries.set(moduleId, { file, path, findEdited: inputs.findEdited, earlier, current: {} });
      return stateOf(earlier) !== 'passed';
    });
    const done = files.length - remaining.length;
    if (done > 0) console.log(`${done} of ${files.length} files have already passed; --fresh runs them again`);
    return remaining;
  }

  onInit() {
    // Ctrl-C also stops the servers that the tests have started. The resulting failures say nothing about the code.
    for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => (this.#isInterrupted = true));
    watchWorkerExits((moduleId, cause) => {
      if (this.#running.has(moduleId) && !/^SIG(INT|TERM|HUP)$/.test(cause))
        this.#fail(moduleId, 'outside any test', { message: `the worker exited with ${cause}` });
    });
  }

  /** @param {TestModule} module */
  onTestModuleQueued({ moduleId }) {
    this.#running.add(moduleId);
  }

  /** @param {TestCase} test */
  onTestCaseResult(test) {
    const { state, errors } = test.result();
    if (state === 'failed') for (const error of errors) this.#fail(test.module.moduleId, test.fullName, error);
  }

  /** @param {TestModule} module */
  onTestModuleEnd(module) {
    const { moduleId, children } = module;
    this.#running.delete(moduleId);
    this.#lastEnded = moduleId;
    for (const error of [module, ...children.allSuites()].flatMap((suite) => suite.errors()))
      this.#fail(moduleId, 'outside any test', error);
    // Vitest reports no result for a test that it rejects before the run, such as `test.only`.
    if (!module.ok()) return this.#record(moduleId, { failure: 'a test was rejected before it ran' });
    const skipped = [...children.allTests()].flatMap((test) => {
      const result = test.result();
      return result.state === 'skipped' ? `${test.fullName}: ${result.note ?? 'no reason given'}` : [];
    });
    this.#record(moduleId, { pass: { passed: [...children.allTests('passed')].length, skipped } });
  }

  /**
   * Fails the file that the error came from. Vitest does not always know that file, for example if a string was thrown.
   * The error then fails every file that may have caused it.
   * @param {Failure} error
   */
  onUnhandledError(error) {
    const suspects = this.#running.size > 0 ? [...this.#running] : [this.#lastEnded];
    for (const moduleId of error.VITEST_TEST_PATH === undefined ? suspects : [error.VITEST_TEST_PATH])
      this.#fail(moduleId, 'unhandled error while this file was running', error);
  }

  /** @type {(moduleId: string, where: string, error: Failure) => void} */
  #fail(moduleId, where, { message, stack = '', diff }) {
    const text = [stack.includes(String(message)) ? '' : String(message), stack, diff].filter(Boolean).join('\n');
    this.#record(moduleId, { failure: `${where}\n${text}` });
    console.log(`FAILED ${relative(root, moduleId)} > ${where}\n${text}`);
  }

  /** @type {(moduleId: string, result: Result) => void} */
  #record(moduleId, result) {
    const entry = this.#entries.get(moduleId);
    // The first failure of a run is final. It also replaces a pass, because an unhandled error can arrive late.
    if (entry === undefined || entry.current.failure !== undefined || this.#isInterrupted) return;
    const edited = entry.findEdited();
    if (edited !== undefined) return console.log(`not recording ${entry.file}: ${edited} was edited during the run`);
    entry.current = result;
    const draft = `${entry.path}.${process.pid}`;
    writeFileSync(draft, JSON.stringify({ file: entry.file, ...entry.earlier, ...result }), { flush: true });
    renameSync(draft, entry.path);
  }

  /** Prints the results of this run and the earlier ones together, and returns whether every file has passed. */
  summarize() {
    const counts = { passed: 0, failed: 0, flaky: 0, unfinished: 0 };
    for (const { file, earlier, current } of this.#entries.values()) {
      const result = { ...earlier, ...current };
      const state = stateOf(result);
      counts[state]++;
      for (const test of result.pass?.skipped ?? []) console.log(`skipped: ${file} > ${test}`);
      if (state === 'failed') console.log(`FAILED ${file}`);
      if (state === 'flaky')
        console.log(`FLAKY ${file} passed, but has also failed with the same code and seed: ${result.failure}`);
    }
    if (counts.flaky > 0) console.log('Fix each flaky test. If the cause was elsewhere, rerun its file with --fresh.');
    const parts = Object.entries(counts).map(([state, count]) => `${count} ${state}`);
    console.log(`Test files with this code and seed: ${parts.join(', ')}`);
    return counts.passed > 0 && counts.passed === this.#entries.size;
  }

  /**
   * Adds the tests that passed in earlier runs to the totals of Vitest's JSON report, which `.ci/run` prints.
   * @param {string} path
   */
  completeReport(path) {
    const report = JSON.parse(readFileSync(path, 'utf8'));
    for (const { earlier } of this.#entries.values()) {
      if (earlier.pass === undefined || earlier.failure !== undefined) continue;
      report.numPassedTests += earlier.pass.passed;
      report.numPendingTests += earlier.pass.skipped.length;
      report.numTotalTests += earlier.pass.passed + earlier.pass.skipped.length;
    }
    writeFileSync(path, JSON.stringify(report));
  }
}

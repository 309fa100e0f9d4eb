import type { Reporter, TestCase, Vitest } from 'vitest/node';

/** Prints each skipped test with its reason, as in `context.skip('needs root')`, so that no skip goes unnoticed. */
export default class SkipReporter implements Reporter {
  #vitest: Vitest | undefined;

  onInit(vitest: Vitest): void {
    this.#vitest = vitest;
  }

  onTestCaseResult(test: TestCase): void {
    const result = test.result();
    // Stay quiet under `-t name`, which skips every test that does not match.
    if (result.state !== 'skipped' || this.#vitest?.config.testNamePattern) return;
    const reason = result.note ?? 'no reason given';
    this.#vitest?.logger.log(`skipped: ${test.module.relativeModuleId} > ${test.fullName}: ${reason}`);
  }
}

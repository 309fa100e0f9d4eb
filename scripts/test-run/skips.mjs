/** @import { TestModule } from 'vitest/node' */

/** The reasons for which a strict run may skip a test. No installed tool would make these tests run. */
const expected = [
  /^a client is never the Raft leader$/,
  // The suites of the testkit skip the cases that a backend has declared it cannot support.
  /^requires supports\.\w+$/,
];

/**
 * Describes the skipped tests that fail a run. Unless it is strict, any reason will do, because the gate must pass on a
 * machine without root or extra tools.
 * @param {readonly TestModule[]} modules
 * @param {{ isStrict: boolean }} run
 */
export function unexpectedSkips(modules, { isStrict }) {
  return modules
    .filter((module) => module.state() !== 'failed')
    .flatMap((module) => [...module.children.allTests('skipped')])
    .flatMap((test) => {
      const { note } = /** @type {{ note?: string }} */ (test.result());
      if (note !== undefined && (!isStrict || expected.some((pattern) => pattern.test(note)))) return [];
      return [`${test.module.relativeModuleId} > ${test.fullName}: ${note ?? 'no reason given'}`];
    });
}

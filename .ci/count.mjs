// Sums the test runner's JSON reports. Exits with code 1 if anything failed or a run had no tests.
//   node .ci/count.mjs <number of steps that failed> <report>...
import { existsSync, readFileSync } from 'node:fs';

const [brokenSteps, ...paths] = process.argv.slice(2);
let passed = 0;
let failed = 0;
let skipped = 0;

for (const path of paths) {
  const report = existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : undefined;
  if (!report) console.log(`No test report found at ${path}.`);
  // A file can fail without any failed test, for example if it cannot be loaded.
  const files = (report?.testResults ?? []).filter(
    (file) => file.status === 'failed' && !file.assertionResults.some((test) => test.status === 'failed'),
  );
  for (const file of files) console.log(`test file failed: ${file.name}`);
  // The runner printed its failures thousands of lines earlier, and a CI service may keep only the end of the log.
  for (const { name, assertionResults } of report?.testResults ?? []) {
    for (const { fullName, failureMessages } of assertionResults.filter((test) => test.status === 'failed').slice(0, 5))
      console.log(`test failed in ${path}: ${name}: ${fullName}\n${failureMessages?.[0]?.slice(0, 600) ?? ''}`);
  }
  // So can a run, for example with an error outside any test.
  const isBroken = !report?.success || report.numPassedTests === 0;
  passed += report?.numPassedTests ?? 0;
  failed += Math.max((report?.numFailedTests ?? 0) + files.length, Number(isBroken));
  skipped += (report?.numPendingTests ?? 0) + (report?.numTodoTests ?? 0);
}

// Count one failure if only another step failed, such as a static check.
if (failed === 0 && (Number(brokenSteps) > 0 || passed === 0)) failed = 1;

console.log(`${passed} passed, ${failed} failed${skipped > 0 ? `, ${skipped} skipped` : ''}`);
process.exitCode = failed === 0 ? 0 : 1;

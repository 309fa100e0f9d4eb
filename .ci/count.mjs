// Summarizes the test runner's JSON report. Exits with code 1 if anything failed or no test ran.
//   node .ci/count.mjs reports/tests.json <number of steps that failed>
import { existsSync, readFileSync } from 'node:fs';

const [path, brokenSteps] = process.argv.slice(2);
const report = path && existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : undefined;
if (!report) console.log(`No test report found at ${path}.`);

const passed = report?.numPassedTests ?? 0;
const skipped = (report?.numPendingTests ?? 0) + (report?.numTodoTests ?? 0);
// A file can fail without any failed test, for example if it cannot be loaded.
const files = (report?.testResults ?? []).filter(
  (file) => file.status === 'failed' && !file.assertionResults.some((test) => test.status === 'failed'),
);
for (const file of files) console.log(`test file failed: ${file.name}`);
let failed = (report?.numFailedTests ?? 0) + files.length;

// Count one failure if a step failed without a failed test, such as a static check or an error outside any test.
if (failed === 0 && (Number(brokenSteps) > 0 || !report?.success || passed === 0)) failed = 1;

console.log(`${passed} passed, ${failed} failed${skipped > 0 ? `, ${skipped} skipped` : ''}`);
process.exitCode = failed === 0 ? 0 : 1;

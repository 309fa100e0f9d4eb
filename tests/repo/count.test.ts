import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { root } from './files.js';

let folder = '';
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'raft-count-'));
});
afterAll(() => {
  rmSync(folder, { recursive: true, force: true });
});

/** Runs `.ci/count.mjs` on one or more test reports and returns its last output line and exit code. */
function count(reports: object | undefined, brokenSteps = 0): { line: string | undefined; code: number | null } {
  const paths = [reports].flat().map((report, index) => {
    const path = join(folder, report ? `${index}.json` : 'missing.json');
    if (report) writeFileSync(path, JSON.stringify(report));
    return path;
  });
  const args = [join(root, '.ci/count.mjs'), String(brokenSteps), ...paths];
  const { stdout, status } = spawnSync(process.execPath, args, { encoding: 'utf8' });
  return { line: stdout.trimEnd().split('\n').at(-1), code: status };
}

function report(passed: number, failed: number, more: object = {}): object {
  const counts = { numPassedTests: passed, numFailedTests: failed, numPendingTests: 0, numTodoTests: 0 };
  return { success: failed === 0, testResults: [], ...counts, ...more };
}

describe('the last line of a CI run', () => {
  it('counts passed and skipped tests', () => {
    expect(count(report(7, 0))).toEqual({ line: '7 passed, 0 failed', code: 0 });
    expect(count(report(7, 0, { numPendingTests: 2 }))).toEqual({ line: '7 passed, 0 failed, 2 skipped', code: 0 });
  });

  it('sums two runs, and fails if the second is empty or has no report', () => {
    expect(count([report(7, 1), report(3, 2)], 2)).toEqual({ line: '10 passed, 3 failed', code: 1 });
    expect(count([report(7, 0), report(0, 0)])).toEqual({ line: '7 passed, 1 failed', code: 1 });
    expect(count([report(7, 0), undefined])).toEqual({ line: '7 passed, 1 failed', code: 1 });
  });

  it('counts failed tests', () => {
    expect(count(report(7, 2), 1)).toEqual({ line: '7 passed, 2 failed', code: 1 });
  });

  it('counts a test file that fails to load as a failure', () => {
    const testResults = [{ name: 'a.test.ts', status: 'failed', assertionResults: [] }];
    expect(count(report(7, 0, { success: false, testResults }))).toEqual({ line: '7 passed, 1 failed', code: 1 });
  });

  it('reports a failure for a failed CI step, an unhandled error, an empty run or a missing report', () => {
    expect(count(report(7, 0), 1)).toEqual({ line: '7 passed, 1 failed', code: 1 });
    expect(count(report(7, 0, { success: false }))).toEqual({ line: '7 passed, 1 failed', code: 1 });
    expect(count(report(0, 0))).toEqual({ line: '0 passed, 1 failed', code: 1 });
    expect(count(undefined)).toEqual({ line: '0 passed, 1 failed', code: 1 });
  });
});

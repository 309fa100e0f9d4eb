import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';

/** Creates a directory that is removed after the test and its `afterEach` hooks. Call it in a test or in `beforeEach`. */
export function temporaryDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), 'raft-test-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

/** Kills a program after the test, and waits until it has exited. */
export function stopAfterTest<Program extends { kill(signal: 'SIGKILL'): void; ended: Promise<unknown> }>(
  program: Program,
): Program {
  onTestFinished(async () => {
    program.kill('SIGKILL');
    await program.ended;
  });
  return program;
}

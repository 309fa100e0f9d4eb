import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';

/** A concurrent test must pass its context, because the global `onTestFinished` refers to the test that started last. */
export interface CleanupContext {
  readonly onTestFinished: typeof onTestFinished;
}

/** Creates a directory that is removed after the test and its `afterEach` hooks. Call it in a test or in `beforeEach`. */
export function temporaryDirectory(context: CleanupContext = { onTestFinished }): string {
  const directory = mkdtempSync(join(tmpdir(), 'raft-test-'));
  context.onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

/** Kills a program after the test, and waits until it has exited. */
export function stopAfterTest<Program extends { kill(signal: 'SIGKILL'): void; ended: Promise<unknown> }>(
  program: Program,
  context: CleanupContext = { onTestFinished },
): Program {
  context.onTestFinished(async () => {
    program.kill('SIGKILL');
    await program.ended;
  });
  return program;
}

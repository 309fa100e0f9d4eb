import { existsSync, mkdtempSync, rmSync, statfsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';

/**
 * A tmpfs if 1 GiB is free there, or else the usual temporary directory. Use it for tests that fsync often but never cut
 * the power: killed processes and injected errors leave the same files on any file system.
 */
export function memoryRoot(): string {
  const space = existsSync('/dev/shm') ? statfsSync('/dev/shm') : undefined;
  return space === undefined || space.bavail * space.bsize < 2 ** 30 ? tmpdir() : '/dev/shm';
}

/** Creates a directory in {@link memoryRoot}, and removes it after the test. */
export function memoryDirectory(): string {
  const directory = mkdtempSync(join(memoryRoot(), 'raft-test-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

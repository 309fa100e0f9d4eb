import { existsSync, mkdtempSync, rmSync, statfsSync } from 'node:fs';
import { onTestFinished } from 'vitest';
import { temporaryDirectory } from './cleanup.js';

/**
 * Like {@link temporaryDirectory}, but on tmpfs if 1 GiB is free there. Use it for tests that fsync often but never cut
 * the power: killed processes and injected errors leave the same files on any file system.
 */
export function memoryDirectory(): string {
  const space = existsSync('/dev/shm') ? statfsSync('/dev/shm') : undefined;
  if (space === undefined || space.bavail * space.bsize < 2 ** 30) return temporaryDirectory();
  const directory = mkdtempSync('/dev/shm/raft-test-');
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

// node scripts/cache-earlier.mjs COMMIT DIRECTORY
// Builds an earlier commit in DIRECTORY, unless that exists. Several processes can do so at the same time.
import { cpSync, existsSync, mkdirSync, mkdtempSync, renameSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { buildEarlier } from './earlier.mjs';

const [commit = '', directory = ''] = process.argv.slice(2);
/** The lock only saves work, because a build appears atomically. An older one was probably left by a killed process. */
const maxLockAgeMs = 90_000;
const lock = `${directory}.lock`;

mkdirSync(dirname(directory), { recursive: true });
while (!existsSync(directory)) {
  if (tryLock()) build();
  else await sleep(100);
}

function tryLock() {
  if (mkdirSync(lock, { recursive: true }) !== undefined) return true;
  const held = statSync(lock, { throwIfNoEntry: false });
  return held !== undefined && Math.abs(Date.now() - held.mtimeMs) > maxLockAgeMs;
}

function build() {
  // The build scripts take every file below a node_modules directory for third-party code.
  const scratch = mkdtempSync(join(tmpdir(), 'raft-release-'));
  const draft = `${directory}.${process.pid}`;
  try {
    buildEarlier(commit, join(scratch, 'checkout'));
    cpSync(join(scratch, 'checkout'), draft, { recursive: true, verbatimSymlinks: true });
    if (!existsSync(directory)) renameSync(draft, directory);
  } finally {
    for (const path of [scratch, draft, lock]) rmSync(path, { recursive: true, force: true });
  }
}

import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { seed } from '../../support/seed.js';

const program = fileURLToPath(new URL('../../../scripts/simulate.mjs', import.meta.url));

// These are samples, and tests/simulate and the testkit's tests cover the other levels. `pnpm test:search` runs many seeds.
// A test timeout cannot interrupt spawnSync, so the call has its own timeout for hangs.
test.for([
  { level: 'core', seeds: 20 },
  { level: 'node', seeds: 1 },
])('the $level simulator finds no violation in $seeds seeds', { timeout: 0 }, ({ level, seeds }) => {
  // A few seeds end before inlining pays off.
  const args = ['--no-turbo-inlining', program, '--level', level, '--from', String(seed), '--seeds', String(seeds)];
  const { status, stdout, stderr, error } = spawnSync(process.execPath, args, { encoding: 'utf8', timeout: 3_600_000 });
  if (error !== undefined) throw error;
  expect(status, `${stdout}${stderr}`).toBe(0);
  expect(stdout).toContain(`${seeds} seeds passed`);
});

import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { seed } from '../../support/seed.js';
import { isLong } from '../../support/tier.js';

const program = fileURLToPath(new URL('../../../scripts/simulate.mjs', import.meta.url));

// In the gate, tests/simulate and the testkit's versions.slow.test.ts cover these levels.
const longOnly = {
  membership: 20,
  recovery: 5,
  scratch: 10,
  'node-versions': 20,
  'node-tables': 20,
  'node-edits': 20,
  rows: 20,
  'membership-versions': 5,
};

// A few seeds end before inlining pays off.
const nodeFlags = isLong ? [] : ['--no-turbo-inlining'];

// These are samples. .github/workflows/simulate.yml runs thousands of seeds.
// A test timeout cannot interrupt spawnSync, so the call has its own timeout for hangs.
test.for([
  { level: 'core', seeds: isLong ? 300 : 20 },
  { level: 'node', seeds: isLong ? 60 : 1 },
  ...Object.entries(isLong ? longOnly : {}).map(([level, seeds]) => ({ level, seeds })),
])('the $level simulator finds no violation in $seeds seeds', { timeout: 0 }, ({ level, seeds }) => {
  const args = [...nodeFlags, program, '--level', level, '--from', String(seed), '--seeds', String(seeds)];
  const { status, stdout, stderr, error } = spawnSync(process.execPath, args, { encoding: 'utf8', timeout: 3_600_000 });
  if (error !== undefined) throw error;
  expect(status, `${stdout}${stderr}`).toBe(0);
  expect(stdout).toContain(`${seeds} seeds passed`);
});

import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { seed } from '../support/seed.js';

test('parsers round-trip valid values and do not crash, hang or leak memory on 50,000 fuzzed inputs', () => {
  const program = join(import.meta.dirname, '../../scripts/fuzz.mjs');
  // CPU time depends on the machine, so only manual runs limit it.
  const args = [program, '--inputs', '50000', '--seed', `${seed}`, '--max-ms', 'Infinity'];
  const { stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8' });
  const output = `${stdout}${stderr}`;
  // On failure, the assertion prints the whole output, which includes the seed and the problems found.
  expect(output).toMatch(/\n5\d{4} inputs for \d+ parsers, 0 problems\n$/);
}, 1_800_000);

import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, test } from 'vitest';

test('parsers round-trip valid values and do not crash, hang or leak memory on 200,000 fuzzed inputs', () => {
  const seed = String(Date.now() % 1_000_000);
  const program = join(import.meta.dirname, '../../scripts/fuzz.mjs');
  const { stdout, stderr } = spawnSync(process.execPath, [program, '--inputs', '200000', '--seed', seed], {
    encoding: 'utf8',
  });
  const output = `${stdout}${stderr}`;
  // On failure, the assertion prints the whole output, which includes the seed and the problems found.
  expect(output).toMatch(/\n2\d{5} inputs for \d+ parsers, 0 problems\n$/);
});

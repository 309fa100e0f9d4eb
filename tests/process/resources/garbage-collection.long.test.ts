import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';

const program = fileURLToPath(new URL('../support/garbage.mjs', import.meta.url));

// With a large store, each full garbage collection pauses writes for hundreds of milliseconds.
test.each(['snapshot', 'reads'])('no full garbage collection is needed after %s', (work) => {
  const args = ['--expose-gc', '--no-concurrent-array-buffer-sweeping', program, work];
  const leftMiB = Number.parseFloat(execFileSync(process.execPath, args, { encoding: 'utf8', timeout: 120_000 }));
  expect(leftMiB).toBeLessThan(4);
});

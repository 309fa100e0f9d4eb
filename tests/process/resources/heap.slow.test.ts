import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';

const script = join(import.meta.dirname, '../support/heap-user.mjs');
const worker = JSON.stringify({ resourceLimits: { maxOldGenerationSizeMb: 200, maxYoungGenerationSizeMb: 100 } });

test.each([
  ['the main thread', ['--max-old-space-size=200', script]],
  ['a worker with resourceLimits', [script, worker]],
])('warns of live data but not of garbage, and again after a recovery, in %s', async (_where, args) => {
  const options = { timeout: 120_000, env: { ...process.env, NODE_OPTIONS: '' } };
  const { stdout } = await promisify(execFile)(process.execPath, ['--expose-gc', ...args], options);
  expect(JSON.parse(stdout)).toMatchObject({
    events: ['churned', 'warn heap_high', 'info heap_normal', 'warn heap_high', 'late logger', 'warn heap_high'],
    liveMiB: expect.toSatisfy((size: number) => size > 0.7 * 200 && size < 200),
    limitMiB: 200,
    heap: { limitBytes: 200 * 2 ** 20, isHigh: true },
    isWatching: false,
  });
});

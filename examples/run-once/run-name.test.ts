import { readFile } from 'node:fs/promises';
import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';

test.each([
  ['main.ts', 2000],
  ['../../README.md', 5000],
  ['../../README.zh-CN.md', 5000],
])('%s names a late run after its scheduled time', async (path, intervalMs) => {
  const text = await readFile(new URL(path, import.meta.url), 'utf8');
  const [expression] = /Math\.\w+\(Date\.now\(\) \/ \d+\)/.exec(text)!;
  const slotAt = (now: number): unknown => runInNewContext(expression, { Date: { now: () => now } });
  expect([0, intervalMs - 1, intervalMs].map(slotAt)).toEqual([0, 0, 1]);
});

import { expect, test } from 'vitest';
import { prepareExample } from '../../tests/support/examples.js';

test('completes every job, including the one whose worker dies', { timeout: 300_000 }, async () => {
  const { start } = await prepareExample('job-queue/main.ts');
  const { code, stdout, stderr } = await start().ended;
  expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
  const [first, ...others] = stdout.trim().split('\n');
  expect(first).toBe('a worker takes "wash" and dies');
  expect(others.map((line) => /another does "(\w+)"/.exec(line)?.[1])).toEqual(
    expect.arrayContaining(['rinse', 'dry', 'wash']),
  );
  expect(others).toContain('another does "wash", attempt 2');
});

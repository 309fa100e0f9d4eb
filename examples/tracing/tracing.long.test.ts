import { expect, test } from 'vitest';
import { prepareExample } from '../../tests/support/examples.js';

test('a span shows when the command was appended, committed and applied', { timeout: 300_000 }, async () => {
  const { start } = await prepareExample('tracing/main.ts');
  const { code, stdout, stderr } = await start().ended;
  expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
  const span = /^propose on node 1: appended after \d+\.\d ms, committed after \d+\.\d ms, applied after \d+\.\d ms\n$/;
  expect(stdout).toMatch(span);
});

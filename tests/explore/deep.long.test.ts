import { expect, test } from 'vitest';
import { explore } from './command.js';

// Only the larger bounds of these scenarios handle two events in one step.
test('two events in one step violate no property', async () => {
  const { code, output } = await explore('--deep conflicting-logs snapshot');
  expect([code, output]).toEqual([0, expect.stringContaining('2 passed, 0 failed')]);
});

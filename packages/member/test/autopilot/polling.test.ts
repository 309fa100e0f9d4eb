import { expect, it, vi } from 'vitest';
import { search } from '../../src/autopilot/polling.js';
import { fakeContext } from './context.js';

it('looks up twice as often just before it forms a cluster', () => {
  const lookups = { start: vi.fn() };
  const parts = { context: fakeContext().context, contacts: { responses: () => [] }, members: { addresses: [] } };
  for (const isSettling of [false, true])
    search({ ...parts, lookups, seeker: { addresses: [], agreement: { isSettling, takeProgress() {} } } } as never);
  expect(lookups.start.mock.calls).toEqual([[500], [250]]);
});

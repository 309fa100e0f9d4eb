import { expect, it, onTestFinished, vi } from 'vitest';
import * as autopilot from '../src/autopilot/autopilot.js';
import { prepareDiscovery } from '../src/discovery.js';

it.each([
  ['a list of IP addresses', true, ['127.0.0.1:7001', '[::1]:7002'], {}],
  ['a list with a name', false, ['127.0.0.1:7001', 'localhost:7002'], {}],
  ['a function', false, () => ['127.0.0.1:7001'], {}],
  ['a name and the option', true, 'localhost:7001', { completeDiscovery: true }],
])('with %s, completeDiscovery is %s', async (_, completeDiscovery, discover, settings) => {
  const start = vi.spyOn(autopilot, 'startAutopilot').mockReturnValue({} as never);
  onTestFinished(() => start.mockRestore());
  const listen = '127.0.0.1:7001';
  const resolver = { createDiscovery() {}, findOwnAddress: async () => ({ address: listen }) };
  const discovery = await prepareDiscovery({ tuning: {} } as never, { discover, listen, settings, resolver } as never);
  discovery.start({} as never, {} as never, new AbortController().signal);
  expect(start.mock.lastCall![0].completeDiscovery).toBe(completeDiscovery);
});

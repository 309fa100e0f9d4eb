import { expect, it, onTestFinished } from 'vitest';
import { virtualClock } from '../../../../tests/support/virtual-clock.js';
import type { KvClient } from '../../src/index.js';
import { watch } from '../support/outcome.js';
import { silent } from '../support/servers.js';
import { world } from '../support/world.js';

it.each<[string, (kv: KvClient) => Promise<unknown>]>([
  ['set', (kv) => kv.set('key', 'value')],
  ['get', (kv) => kv.get('key')],
  ['listPage', (kv) => kv.listPage('')],
  ['transaction', (kv) => kv.transaction({ success: [{ delete: 'key' }] })],
  ['json.update', (kv) => kv.json<number>('counts/').update('key', () => 1)],
])('refuses %s at maxInFlight only after the event loop has run', async (_, call) => {
  const clock = virtualClock({ holdDeferred: true });
  const { servers, client } = world({ clock, maxInFlight: 1 });
  onTestFinished(() => client.close());
  servers.on('a', silent);
  watch(call(client));
  const refused = watch(call(client));
  await new Promise(setImmediate);
  expect(refused.code).toBe('pending');
  await clock.settle();
  expect(refused.code).toBe('RAFT_OVERLOADED');
});

import { expect, it } from 'vitest';
import type { KvClient } from '../../src/index.js';
import { virtualCluster } from '../support/virtual-cluster.js';

it.each<[string, 'list' | 'backup', string, (kv: KvClient) => Promise<unknown>]>([
  ['read a TTL', 'list', 'remainingMs', (kv) => kv.ttl('key')],
  ['list keys', 'list', 'revision', (kv) => kv.listPage('')],
  ['take a backup', 'backup', 'sequence', (kv) => kv.backup()[Symbol.asyncIterator]().next()],
])('refuses to %s if the %s response has no %s', async (action, type, field, call) => {
  const { connect, run } = await virtualCluster();
  const caller = connect();
  await run(caller.client.set('key', '1', { ttlMs: 60_000 }));
  caller.rewrite = (response) => (response[type] ? { [type]: { ...response[type], [field]: null } } : response);
  await expect(run(call(caller.client))).rejects.toMatchObject({
    code: 'RAFT_CHANNEL_REFUSED',
    message: expect.stringContaining(`cannot ${action}: the server is too old`),
  });
});

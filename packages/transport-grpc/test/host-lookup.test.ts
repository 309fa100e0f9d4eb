import { expect, test } from 'vitest';
import { findNamesByLookupHostOnly } from '../../../tests/support/names.js';
import { until } from '../../../tests/support/until.js';
import { openChannel, startNode } from './support/nodes.js';

test('peers and clients resolve host names with the shared lookup, even names that end in a number', async () => {
  findNamesByLookupHostOnly();
  const b = await startNode({ nodeId: '2', limits: {}, onCall: (call) => call.respond(call.payload) });
  const address = b.address.replace('127.0.0.1', 'node.1');
  expect(await openChannel(address, { limits: {} }).request(new Uint8Array(3))).toHaveLength(3);
  const a = await startNode();
  a.transport.setPeers('g', new Map([['2', address]]));
  await until(() => a.transport.stats().peers['2']?.connected === true, 'they are connected');
});

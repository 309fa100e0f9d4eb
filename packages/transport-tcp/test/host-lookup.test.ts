import { tcpConnector, tcpTransport } from '@raft/transport-tcp';
import { expect, onTestFinished, test } from 'vitest';
import { makeAuthority } from '../../../tests/support/certificates.js';
import { findNamesByLookupHostOnly } from '../../../tests/support/names.js';

test.each([
  ['without TLS', {}],
  ['with TLS', { tls: makeAuthority('ours').issue('1', ['node.test']) }],
])('resolves host names with the shared lookup, %s', async (_, options) => {
  findNamesByLookupHostOnly();
  const server = tcpTransport({
    nodeId: '1',
    clusterId: 'c',
    listen: '127.0.0.1:0',
    onCall: (call) => call.respond(call.payload),
    ...options,
  });
  onTestFinished(() => server.close());
  await server.start();
  const channel = tcpConnector(options).connect(server.address.replace('127.0.0.1', 'node.test'));
  onTestFinished(() => channel.close());
  expect(await channel.request(new Uint8Array(3))).toHaveLength(3);
});

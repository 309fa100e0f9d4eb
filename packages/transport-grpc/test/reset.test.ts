import { once } from 'node:events';
import { connect } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { expect, test } from 'vitest';
import { makeAuthority } from '../../../tests/support/certificates.js';
import { openChannel, startNode } from './support/nodes.js';

// A peer does this when its handshake times out on an overloaded machine. The crash was an uncaught exception in
// `node:http2`, which fails the test run.
test('survives a TLS connection that is reset before its first frames are read', async () => {
  const tls = makeAuthority('ours').issue('node');
  const { address } = await startNode({ tls, onCall: (call) => call.respond(call.payload) });
  const [host = '', port] = address.split(':');
  const [ca, cert, key] = [tls.ca, tls.cert, tls.key].map((pem) => Buffer.from(pem));
  const socket = connect(Number(port), host).setNoDelay();
  const secure = connectTls({ socket, host, ca, cert, key, ALPNProtocols: ['h2'] });
  await once(secure, 'secureConnect');
  // The server shares this event loop, so the end of the handshake, the data and the reset all arrive before it reads.
  secure.write('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n', () => socket.resetAndDestroy());
  await once(socket, 'close');
  expect(await openChannel(address, { tls }).request(Uint8Array.of(5))).toEqual(Uint8Array.of(5));
});

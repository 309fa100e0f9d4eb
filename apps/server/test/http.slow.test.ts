import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { openHttpServer } from '../src/node/http-server.js';

test('--http times out a request with incomplete headers', async () => {
  let listener: unknown;
  const server = await openHttpServer('127.0.0.1:0', async ({ socket }, response) => {
    listener = Reflect.get(socket, 'server');
    response.end();
  });
  onTestFinished(async () => server.close());
  const socket = connect(Number(server.address.split(':')[1]), '127.0.0.1');
  socket.write('GET /status HTTP/1.1\r\n');
  expect(await text(socket)).toMatch(/^HTTP\/1.1 408 /);
  // By default, Node.js would wait for a minute and check only every 30 seconds.
  await fetch(`http://${server.address}/status`);
  expect(listener).toMatchObject({ headersTimeout: 5000, connectionsCheckingInterval: 1000 });
});

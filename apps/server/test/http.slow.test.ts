import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { openHttpServer } from '../src/node/http-server.js';

// The test timeout is below the 30 seconds that Node.js would take by default.
test('--http times out a request with incomplete headers', { timeout: 25_000 }, async () => {
  const server = await openHttpServer('127.0.0.1:0', async (_request, response) => void response.end());
  onTestFinished(async () => server.close());
  const socket = connect(Number(server.address.split(':')[1]), '127.0.0.1');
  socket.write('GET /status HTTP/1.1\r\n');
  expect(await text(socket)).toMatch(/^HTTP\/1.1 408 /);
});

import { Duplex } from 'node:stream';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import type { AddressInfo, Socket } from 'node:net';
import { setImmediate as nextIteration } from 'node:timers/promises';
import { expect, onTestFinished, test } from 'vitest';
import { until } from '../../../tests/support/until.js';
import { Connection } from '../src/connection.js';
import { FrameKind } from '../src/frame.js';
import { frame } from './support/raw.js';

test('spreads a burst of data over several event-loop iterations, and reads nothing while paused', async () => {
  const socket = Object.assign(new Duplex({ read() {}, write() {} }), { setTimeout() {} });
  let frames = 0;
  const connection = new Connection(socket as unknown as Socket, 1024, { frame: () => frames++, closed() {} });
  connection.maxBytesPerIteration = 4000;
  await nextIteration();
  for (let i = 0; i < 24; i++) socket.push(frame(4, new Uint8Array(1000)));
  const read = [frames];
  for (let turn = 0; turn < 3; turn++) {
    if (turn === 1) connection.pause();
    if (turn === 2) connection.resume();
    await nextIteration();
    await nextIteration();
    read.push(frames);
  }
  expect(read[0]).toBe(4);
  expect(Math.max(...read.slice(1).map((count, at) => count - read[at]!))).toBeLessThanOrEqual(8);
  expect(read[2]).toBe(read[1]);
  while (frames < 24) await nextIteration();
});

test.each([
  ['write', (connection: Connection) => connection.write(FrameKind.replies, new Uint8Array(32 * 1024 * 1024))],
  ['frame', (_: Connection, client: Socket) => void client.write(frame(4, new Uint8Array(100)).subarray(0, 50))],
])('reports a stalled %s after the connection has been idle', async (_, stall) => {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const client = connect((server.address() as AddressInfo).port, '127.0.0.1').on('error', () => {});
  const [socket] = (await once(server, 'connection')) as [Socket];
  onTestFinished(() => {
    for (const each of [client, socket]) each.destroy();
    server.close();
  });
  const connection = new Connection(socket, 1024, { frame() {}, closed() {} });
  let stalls = 0;
  connection.onStall(20, () => stalls++);
  // Resuming starts the timeout, which then expires with nothing pending.
  connection.resume();
  await once(socket, 'timeout');
  expect(stalls).toBe(0);
  stall(connection, client);
  await until(() => stalls > 0, 'the stall is reported', 4000);
});

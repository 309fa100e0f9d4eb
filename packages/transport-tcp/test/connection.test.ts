import { Duplex } from 'node:stream';
import type { Socket } from 'node:net';
import { setImmediate as nextIteration } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { Connection } from '../src/connection.js';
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

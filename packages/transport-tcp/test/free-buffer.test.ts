import { randomBytes } from 'node:crypto';
import { Socket } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { Connection } from '../src/connection.js';
import { FrameKind } from '../src/frame.js';
import { frame } from './support/raw.js';

/** Delivers frames in chunks of 100 kB, checks their payloads, and returns which chunks were freed. */
function receive(sizes: number[], { slackBytes = 0, isTraced = false } = {}): boolean[] {
  const socket = new Socket();
  onTestFinished(() => void socket.destroy());
  const received: Uint8Array[] = [];
  void new Connection(socket, 1e6, { frame: (_, payload) => void received.push(payload), closed() {} });
  if (isTraced) socket.on('data', () => {});
  const payloads = sizes.map((size) => randomBytes(size));
  const stream = Buffer.concat(payloads.map((payload) => frame(FrameKind.envelope, payload)));
  const freed = [];
  for (let at = 0; at < stream.length; at += 100_000) {
    const part = stream.subarray(at, at + 100_000);
    const buffer = new ArrayBuffer(part.length + slackBytes);
    socket.emit('data', Buffer.from(buffer, 0, part.length).fill(part));
    freed.push(buffer.byteLength === 0);
  }
  expect(Buffer.concat(received).equals(Buffer.concat(payloads))).toBe(true);
  return freed;
}

test('frees the chunks that continue a bulk frame', () => {
  expect(receive([270_000, 270_000])).toEqual([false, true, true, true, true, true]);
});

test('keeps a chunk that also holds a whole frame', () => {
  expect(receive([270_000, 10])).toEqual([false, true, false]);
});

test('keeps chunks of smaller frames, of a shared buffer, and of a socket with another listener', () => {
  expect(receive([250_000])).not.toContain(true);
  expect(receive([270_000], { slackBytes: 1 })).not.toContain(true);
  expect(receive([270_000], { isTraced: true })).not.toContain(true);
});

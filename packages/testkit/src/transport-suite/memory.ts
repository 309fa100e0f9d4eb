import assert from 'node:assert/strict';
import type { Message } from '@raft/core';
import { allArrive, connectedPair, pattern, piece, turn, withData } from './world.js';
import type { TransportCase } from './world.js';

/** A retained message may keep this many extra bytes alive, because small messages can share a receive buffer. */
const slackBytes = 65_536;

function dataOf(message: Message | undefined): Uint8Array {
  if (message?.type === 'appendEntries' && message.entries[0] !== undefined) return message.entries[0].data;
  if (message?.type === 'installSnapshot') return message.data;
  if (message?.type === 'propose' && message.commands[0] !== undefined) return message.commands[0].data;
  return assert.fail(`expected a message with data, got ${message?.type}`);
}

function assertBytes(actual: Uint8Array, expected: Uint8Array, what: string): void {
  assert.ok(Buffer.from(expected.buffer).equals(actual), `${what} has the wrong data`);
}

export const memoryCases: readonly TransportCase[] = [
  {
    name: 'delivers messages of 0 bytes to 4 MiB intact',
    async run(stage) {
      const [a, b] = await connectedPair(stage);
      const sizes = [1, 70_000, 1_048_576, 4_194_304, 0, 1000];
      for (const [i, size] of sizes.entries()) a.transport.send('g', [withData('1', '2', i + 1, pattern(size, i))]);
      await allArrive(stage, b.inbox.messages, sizes.length);
      for (const [i, size] of sizes.entries()) assertBytes(dataOf(b.inbox.messages[i]), pattern(size, i), `entry ${i}`);
    },
  },
  {
    name: 'delivers snapshot chunks of up to 1 MiB intact and in order',
    async run(stage) {
      const [a, b] = await connectedPair(stage);
      const sizes = [262_144, 1_048_576, 1, 0, 300_000, 262_144, 262_144];
      for (const [i, size] of sizes.entries()) a.transport.send('g', [piece('1', '2', i, pattern(size, i))]);
      await allArrive(stage, b.inbox.messages, sizes.length);
      for (const [i, size] of sizes.entries()) {
        const message = b.inbox.messages[i];
        assert.ok(message?.type === 'installSnapshot' && message.offset === i, `chunk ${i} is out of order`);
        assertBytes(message.data, pattern(size, i), `chunk ${i}`);
      }
    },
  },
  {
    name: 'does not reuse the buffers of delivered messages',
    async run(stage) {
      const [a, b] = await connectedPair(stage);
      for (let i = 1; i <= 200; i += 1) {
        const data = pattern(i % 10 === 0 ? 200_000 : 100, i);
        const commands = [{ type: 1 as const, data }];
        if (i % 3 === 0) a.transport.send('g', [{ type: 'propose', from: '1', to: '2', term: 1, id: i, commands }]);
        else a.transport.send('g', [withData('1', '2', i, data)]);
        if (i % 5 === 0) await turn();
      }
      await allArrive(stage, b.inbox.messages, 200);
      for (const [position, message] of b.inbox.messages.entries()) {
        const data = dataOf(message);
        assertBytes(data, pattern(data.length, position + 1), `message ${position + 1}`);
      }
    },
  },
  {
    name: 'retaining a small message does not retain the buffers of large ones',
    async run(stage) {
      const [a, b] = await connectedPair(stage);
      for (let i = 1; i <= 20; i += 1) {
        a.transport.send('g', [withData('1', '2', i, pattern(100, i))]);
        await turn();
        a.transport.send('g', [piece('1', '2', i, pattern(262_144, i))]);
        await turn();
      }
      await allArrive(stage, b.inbox.messages, 40);
      for (const message of b.inbox.messages) {
        const data = dataOf(message);
        const kept = data.buffer.byteLength;
        assert.ok(
          kept <= data.length + slackBytes,
          `a ${message.type} message with ${data.length} bytes of data retains a buffer of ${kept} bytes`,
        );
      }
    },
  },
];

import { seededRandom } from '@raft/core';
import { messageBytes } from '@raft/core/internal';
import type { Message } from '@raft/core';
import { expect, test } from 'vitest';
import { seed } from '../../../tests/support/seed.js';
import { MessageQueue } from '../src/peer/message-queue.js';
import { targetEnvelopeBytes } from '../src/limits.js';
import type { Batch } from '../src/peer/message-queue.js';

const ids = { from: '1', to: '2', term: 1 };

function numbered(term: number): Message {
  return { type: 'timeoutNow', ...ids, term };
}

function withData(index: number, bytes: number): Message {
  const entries = [{ index, term: 1, type: 1 as const, data: new Uint8Array(bytes) }];
  const rest = { prevLogTerm: 1, leaderCommit: 0, round: 0, quiesce: false };
  return { type: 'appendEntries', ...ids, prevLogIndex: index - 1, entries, ...rest };
}

function chunk(offset: number, bytes = 1000): Message {
  const configuration = { voters: [], outgoing: [], learners: [], addresses: {}, stores: {}, returning: [] };
  const snapshot = { index: 9, term: 1, configuration, configurationIndex: 1 };
  const rest = { round: 0, snapshot, streamId: 1, checksum: 0, done: false };
  return { type: 'installSnapshot', ...ids, ...rest, offset, data: new Uint8Array(bytes) };
}

function add(queue: MessageQueue, group: string, message: Message): void {
  queue.add(group, message, messageBytes(message));
}

test('batches small messages by group, and serves groups round-robin', () => {
  const queue = new MessageQueue();
  for (let i = 1; i <= 3; i += 1) for (const group of ['a', 'b']) add(queue, group, numbered(i));
  expect(queue.take()).toMatchObject({ group: 'a', messages: [{ term: 1 }, { term: 2 }, { term: 3 }] });
  expect(queue.take()).toMatchObject({ group: 'b', messages: [{ term: 1 }, { term: 2 }, { term: 3 }] });
  expect(queue.take()).toBeUndefined();
});

test('splits a large backlog so that it does not block other groups', () => {
  const queue = new MessageQueue();
  for (let i = 1; i <= 6; i += 1) {
    add(queue, 'large', withData(i, targetEnvelopeBytes / 2));
  }
  add(queue, 'small', numbered(1));
  const batches = [queue.take(), queue.take(), queue.take(), queue.take()];
  expect(batches.map((batch) => [batch?.group, batch?.messages.length])).toEqual([
    ['large', 2],
    ['small', 1],
    ['large', 2],
    ['large', 2],
  ]);
  expect(queue).toMatchObject({ bytes: 0, messages: 0 });
});

const kinds = (batch: Batch | undefined): unknown =>
  batch?.messages.map((each) => (each.type === 'installSnapshot' ? `chunk ${each.offset}` : each.term));

test('a message waits for at most one snapshot chunk, and chunks are not starved', () => {
  const queue = new MessageQueue();
  for (let offset = 1; offset <= 4; offset += 1) add(queue, 'g', chunk(offset));
  for (const group of ['a', 'b']) add(queue, group, numbered(7));
  expect(kinds(queue.next())).toEqual([7]);
  expect(kinds(queue.next())).toEqual([7]);
  expect(kinds(queue.next())).toEqual(['chunk 1']);
  // A message queued while a chunk is being sent goes before the next chunk.
  add(queue, 'a', numbered(8));
  expect(kinds(queue.next())).toEqual([8]);
  // A message queued when a chunk is due has to wait for that chunk.
  add(queue, 'a', numbered(9));
  expect(kinds(queue.next())).toEqual(['chunk 2']);
  for (let more = 0; more < 3; more += 1) {
    add(queue, 'a', numbered(10 + more));
    kinds(queue.next());
  }
  expect(queue.chunkBytes).toBeLessThanOrEqual(1064);
  expect([kinds(queue.next()), kinds(queue.next())].flat()).toContain('chunk 4');
  while (queue.next() !== undefined);
  expect(queue).toMatchObject({ bytes: 0, chunkBytes: 0, messages: 0 });
});

test('takes chunks one at a time, and drops them by group or all together', () => {
  const queue = new MessageQueue();
  for (const group of ['a', 'b']) {
    add(queue, group, numbered(1));
    for (let offset = 1; offset <= 3; offset += 1) add(queue, group, chunk(offset));
  }
  expect(kinds(queue.takeChunk())).toEqual(['chunk 1']);
  expect(queue.dropGroup('a')).toBe(3);
  expect(queue).toMatchObject({ messages: 4, chunkBytes: 3 * 1064, bytes: 3 * 1064 + 64 });
  expect(queue.dropChunks()).toBe(3);
  expect(kinds(queue.take())).toEqual([1]);
  expect(queue).toMatchObject({ bytes: 0, chunkBytes: 0, messages: 0 });
});

test('keeps each group in order and the counters correct under random operations', () => {
  const random = seededRandom(seed);
  const queue = new MessageQueue();
  const waiting = new Map<string, number[]>(['a', 'b', 'c'].map((group) => [group, []]));
  for (let step = 1; step <= 2000; step += 1) {
    const group = 'abc'[Math.floor(random() * 3)]!;
    const action = random();
    if (action < 0.7) {
      add(queue, group, withData(step, Math.floor(random() ** 4 * 800_000)));
      waiting.get(group)!.push(step);
    } else if (action < 0.95) {
      const batch = queue.take();
      const taken =
        batch?.messages.map((message) => message.type === 'appendEntries' && message.prevLogIndex + 1) ?? [];
      expect(waiting.get(batch?.group ?? 'a')!.splice(0, taken.length), `seed ${seed}`).toEqual(taken);
      expect(taken.length > 0 || queue.messages === 0, `seed ${seed}`).toBe(true);
    } else {
      expect(queue.dropGroup(group), `seed ${seed}`).toBe(waiting.get(group)!.length);
      waiting.set(group, []);
    }
    expect(queue.messages, `seed ${seed}`).toBe([...waiting.values()].flat().length);
    if (queue.messages === 0) expect(queue.bytes, `seed ${seed}`).toBe(0);
  }
  queue.clear();
  expect(queue.take()).toBeUndefined();
});

import { messageBytes, seededRandom } from '@raft/core';
import type { Message } from '@raft/core';
import { expect, test } from 'vitest';
import { seed } from '../../../tests/support/seed.js';
import { Outbox } from '../src/compat/deprecated.js';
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

function add(outbox: Outbox, group: string, message: Message): void {
  outbox.add(group, message, messageBytes(message));
}

test('batches small messages by group, and serves groups round-robin', () => {
  const outbox = new Outbox();
  for (let i = 1; i <= 3; i += 1) for (const group of ['a', 'b']) add(outbox, group, numbered(i));
  expect(outbox.take()).toMatchObject({ group: 'a', messages: [{ term: 1 }, { term: 2 }, { term: 3 }] });
  expect(outbox.take()).toMatchObject({ group: 'b', messages: [{ term: 1 }, { term: 2 }, { term: 3 }] });
  expect(outbox.take()).toBeUndefined();
});

test('splits a large backlog so that it does not block other groups', () => {
  const outbox = new Outbox();
  for (let i = 1; i <= 6; i += 1) {
    add(outbox, 'large', withData(i, targetEnvelopeBytes / 2));
  }
  add(outbox, 'small', numbered(1));
  const batches = [outbox.take(), outbox.take(), outbox.take(), outbox.take()];
  expect(batches.map((batch) => [batch?.group, batch?.messages.length])).toEqual([
    ['large', 2],
    ['small', 1],
    ['large', 2],
    ['large', 2],
  ]);
  expect(outbox).toMatchObject({ bytes: 0, messages: 0 });
});

const kinds = (batch: Batch | undefined): unknown =>
  batch?.messages.map((each) => (each.type === 'installSnapshot' ? `chunk ${each.offset}` : each.term));

test('a message waits for at most one snapshot chunk, and chunks are not starved', () => {
  const outbox = new Outbox();
  for (let offset = 1; offset <= 4; offset += 1) add(outbox, 'g', chunk(offset));
  for (const group of ['a', 'b']) add(outbox, group, numbered(7));
  expect(kinds(outbox.next())).toEqual([7]);
  expect(kinds(outbox.next())).toEqual([7]);
  expect(kinds(outbox.next())).toEqual(['chunk 1']);
  // A message queued while a chunk is being sent goes before the next chunk.
  add(outbox, 'a', numbered(8));
  expect(kinds(outbox.next())).toEqual([8]);
  // A message queued when a chunk is due has to wait for that chunk.
  add(outbox, 'a', numbered(9));
  expect(kinds(outbox.next())).toEqual(['chunk 2']);
  for (let more = 0; more < 3; more += 1) {
    add(outbox, 'a', numbered(10 + more));
    kinds(outbox.next());
  }
  expect(outbox.pieceBytes).toBeLessThanOrEqual(1064);
  expect([kinds(outbox.next()), kinds(outbox.next())].flat()).toContain('chunk 4');
  while (outbox.next() !== undefined);
  expect(outbox).toMatchObject({ bytes: 0, pieceBytes: 0, messages: 0 });
});

test('takes chunks one at a time, and drops them by group or all together', () => {
  const outbox = new Outbox();
  for (const group of ['a', 'b']) {
    add(outbox, group, numbered(1));
    for (let offset = 1; offset <= 3; offset += 1) add(outbox, group, chunk(offset));
  }
  expect(kinds(outbox.takePiece())).toEqual(['chunk 1']);
  expect(outbox.dropGroup('a')).toBe(3);
  expect(outbox).toMatchObject({ messages: 4, pieceBytes: 3 * 1064, bytes: 3 * 1064 + 64 });
  expect(outbox.dropPieces()).toBe(3);
  expect(kinds(outbox.take())).toEqual([1]);
  expect(outbox).toMatchObject({ bytes: 0, pieceBytes: 0, messages: 0 });
});

test('keeps each group in order and the counters correct under random operations', () => {
  const random = seededRandom(seed);
  const outbox = new Outbox();
  const waiting = new Map<string, number[]>(['a', 'b', 'c'].map((group) => [group, []]));
  for (let step = 1; step <= 2000; step += 1) {
    const group = 'abc'[Math.floor(random() * 3)]!;
    const action = random();
    if (action < 0.7) {
      add(outbox, group, withData(step, Math.floor(random() ** 4 * 800_000)));
      waiting.get(group)!.push(step);
    } else if (action < 0.95) {
      const batch = outbox.take();
      const taken =
        batch?.messages.map((message) => message.type === 'appendEntries' && message.prevLogIndex + 1) ?? [];
      expect(waiting.get(batch?.group ?? 'a')!.splice(0, taken.length), `seed ${seed}`).toEqual(taken);
      expect(taken.length > 0 || outbox.messages === 0, `seed ${seed}`).toBe(true);
    } else {
      expect(outbox.dropGroup(group), `seed ${seed}`).toBe(waiting.get(group)!.length);
      waiting.set(group, []);
    }
    expect(outbox.messages, `seed ${seed}`).toBe([...waiting.values()].flat().length);
    if (outbox.messages === 0) expect(outbox.bytes, `seed ${seed}`).toBe(0);
  }
  outbox.clear();
  expect(outbox.take()).toBeUndefined();
});

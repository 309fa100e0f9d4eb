import assert from 'node:assert/strict';
import type { Message } from '@raft/core';
import {
  allArrive,
  connectedNodes,
  connectedPair,
  inbox,
  numbered,
  pattern,
  piece,
  startMember,
  turn,
} from './world.js';
import type { TransportCase } from './world.js';

const ids = { from: '1', to: '2', term: 7 } as const;

export const oneOfEach: readonly Message[] = [
  { type: 'requestVote', ...ids, preVote: true, transfer: false, lastLogIndex: 9, lastLogTerm: 6, storeId: 's-é' },
  { type: 'requestVote', ...ids, preVote: false, transfer: true, lastLogIndex: 9, lastLogTerm: 6, storeId: '' },
  { type: 'requestVoteResponse', ...ids, preVote: true, granted: false, storeId: '' },
  {
    type: 'appendEntries',
    ...ids,
    term: 2 ** 53 - 1,
    prevLogIndex: 2 ** 40,
    prevLogTerm: 5,
    leaderCommit: 2 ** 33,
    round: 12,
    entries: [
      { index: 2 ** 40 + 1, term: 5, type: 0, data: new Uint8Array() },
      { index: 2 ** 40 + 2, term: 7, type: 1, data: pattern(300, 1) },
      { index: 2 ** 40 + 3, term: 7, type: 2, data: pattern(1, 2) },
      { index: 2 ** 40 + 4, term: 7, type: 4, data: pattern(20, 3), unstored: pattern(200, 4) },
    ],
    quiesce: false,
  },
  {
    type: 'appendEntries',
    ...ids,
    prevLogIndex: 9,
    prevLogTerm: 7,
    leaderCommit: 9,
    round: 13,
    entries: [],
    quiesce: true,
  },
  {
    type: 'appendEntriesResponse',
    ...ids,
    round: 12,
    matchIndex: 2 ** 34,
    rejection: undefined,
    storeId: '',
    priority: 1,
  },
  {
    type: 'appendEntriesResponse',
    ...ids,
    round: 0,
    matchIndex: 0,
    rejection: { prevLogIndex: 20, hintIndex: 11, hintTerm: 3 },
    storeId: 'b7',
    priority: 3,
  },
  piece('1', '2', 2 ** 35, pattern(500, 4)),
  { ...piece('1', '2', 0, new Uint8Array()), done: true },
  {
    type: 'installSnapshotResponse',
    ...ids,
    round: 3,
    streamId: 2 ** 45,
    index: 9,
    offset: 2 ** 35,
    outcome: 'installed',
    storeId: 'b7',
  },
  { type: 'timeoutNow', ...ids },
  { type: 'readIndex', ...ids, id: 2 ** 41, lease: true },
  { type: 'readIndexResponse', ...ids, id: 2 ** 41, index: 0 },
  { type: 'readIndexResponse', ...ids, id: 5, index: undefined },
  { type: 'readIndex', ...ids, id: 2 ** 52, lease: false, admin: '{"kind":"hello"}' },
  { type: 'readIndexResponse', ...ids, id: 2 ** 52, index: undefined, admin: '{"kind":"pending"}' },
  {
    type: 'propose',
    ...ids,
    id: 6,
    commands: [
      { type: 1, data: pattern(100, 5) },
      { type: 3, data: new Uint8Array() },
    ],
  },
  { type: 'proposeResponse', ...ids, id: 6, index: 12, accepted: 1, count: 2, refusal: 'diskFull' },
  { type: 'proposeResponse', ...ids, id: 6, index: 12, accepted: 2, count: 2, refusal: undefined },
];

/**
 * Normalizes messages for comparison. Bytes are compared by value, and order is ignored because other messages may
 * overtake snapshot chunks.
 */
function plain(messages: readonly Message[]): string[] {
  const text = (message: Message): string =>
    JSON.stringify(message, (_, value: unknown) => (value instanceof Uint8Array ? [...value] : (value ?? null)));
  return messages.map(text).toSorted();
}

export const messageCases: readonly TransportCase[] = [
  {
    name: 'delivers every message type unchanged',
    async run(stage) {
      const [a, b] = await connectedPair(stage);
      a.transport.send('g', oneOfEach);
      await allArrive(stage, b.inbox.messages, oneOfEach.length);
      assert.deepEqual(plain(b.inbox.messages), plain(oneOfEach));
    },
  },
  {
    name: 'delivers all messages to a responsive peer, in send order',
    async run(stage) {
      const [a, b] = await connectedPair(stage);
      let term = 0;
      for (let round = 0; round < 50; round += 1) {
        for (let i = 0; i < 40; i += 1) a.transport.send('g', [numbered('1', '2', (term += 1))]);
        if (round % 10 === 0) await turn();
      }
      await allArrive(stage, b.inbox.messages, term);
      assert.deepEqual(
        b.inbox.messages.map((message) => message.term),
        Array.from({ length: term }, (_, i) => i + 1),
      );
    },
  },
  {
    name: 'one send call can address several peers',
    async run(stage) {
      const [a, b, c] = await connectedNodes(stage, 3);
      a?.transport.send('g', [numbered('1', '2', 1), numbered('1', '3', 2), numbered('1', '2', 3)]);
      await allArrive(stage, b!.inbox.messages, 2);
      await allArrive(stage, c!.inbox.messages, 1);
      assert.deepEqual(
        b?.inbox.messages.map((message) => message.term),
        [1, 3],
      );
      assert.deepEqual(
        c?.inbox.messages.map((message) => message.term),
        [2],
      );
    },
  },
  {
    name: 'never delivers synchronously within send',
    async run(stage) {
      const [a, b] = await connectedPair(stage);
      let sending = false;
      let nested = 0;
      const received: Message[] = [];
      b.transport.detach('g');
      b.transport.attach('g', {
        receive(messages) {
          if (sending) nested += 1;
          received.push(...messages);
          b.transport.send('g', [numbered('2', '1', 1)]);
        },
      });
      for (let i = 1; i <= 100; i += 1) {
        sending = true;
        a.transport.send('g', [numbered('1', '2', i)]);
        sending = false;
      }
      await allArrive(stage, received, 100);
      await stage.until(() => a.inbox.messages.length > 0, 'a response arrives');
      assert.equal(nested, 0);
    },
  },
  {
    name: 'each receive call has messages from a single sender',
    async run(stage) {
      const [a, b, c] = await connectedNodes(stage, 3);
      for (let i = 1; i <= 100; i += 1) {
        a?.transport.send('g', [numbered('1', '3', i)]);
        b?.transport.send('g', [numbered('2', '3', i)]);
        if (i % 10 === 0) await turn();
      }
      await allArrive(stage, c!.inbox.messages, 200);
      for (const call of c?.inbox.calls ?? []) {
        assert.ok(call.length > 0);
        assert.equal(new Set(call.map((message) => message.from)).size, 1);
      }
    },
  },
  {
    name: 'delivers messages only to their own group',
    async run(stage) {
      const [a, b] = await connectedPair(stage);
      const other = inbox();
      b.transport.attach('other', other);
      a.transport.setPeers('other', new Map([['2', b.address]]));
      a.transport.setPeers('nobody', new Map([['2', b.address]]));
      for (let i = 1; i <= 20; i += 1) {
        a.transport.send('g', [numbered('1', '2', i)]);
        a.transport.send('other', [numbered('1', '2', 100 + i)]);
        a.transport.send('nobody', [numbered('1', '2', 200 + i)]);
      }
      const last = (box: typeof other): number | undefined => box.messages.at(-1)?.term;
      await stage.until(() => last(b.inbox) === 20 && last(other) === 120, 'both groups receive their messages');
      const numbers = (from: number): number[] => Array.from({ length: 20 }, (_, i) => from + i + 1);
      assert.deepEqual(
        b.inbox.messages.map(({ term }) => term),
        numbers(0),
      );
      assert.deepEqual(
        other.messages.map(({ term }) => term),
        numbers(100),
      );
    },
  },
  {
    name: 'drops messages to unknown peers and to the node itself without an error',
    async run(stage) {
      const [a, b] = await connectedPair(stage);
      a.transport.send('g', [numbered('1', '9', 1), numbered('1', '1', 2), numbered('1', '2', 3)]);
      a.transport.send('unheard of', []);
      await allArrive(stage, b.inbox.messages, 1);
      assert.equal(b.inbox.messages[0]?.term, 3);
      assert.equal(a.inbox.messages.length, 0);
    },
  },
  {
    name: 'a group has one receiver, which can be detached and replaced',
    async run(stage) {
      const [a, b] = await connectedPair(stage);
      const marker = inbox();
      b.transport.attach('marker', marker);
      a.transport.setPeers('marker', new Map([['2', b.address]]));
      assert.throws(() => b.transport.attach('g', inbox()), { code: 'RAFT_INVALID_ARGUMENT' });
      b.transport.detach('g');
      a.transport.send('g', [numbered('1', '2', 1)]);
      await stage.until(() => {
        a.transport.send('marker', [numbered('1', '2', 1)]);
        return marker.messages.length > 0;
      }, 'another group receives its messages');
      assert.equal(b.inbox.messages.length, 0);
      const again = inbox();
      b.transport.attach('g', again);
      a.transport.send('g', [numbered('1', '2', 2)]);
      await allArrive(stage, again.messages, 1);
      assert.equal(again.messages[0]?.term, 2);
    },
  },
  {
    name: 'two peers can send to each other at the same time',
    async run(stage) {
      const [a, b] = await connectedPair(stage);
      for (let i = 1; i <= 500; i += 1) {
        a.transport.send('g', [numbered('1', '2', i)]);
        b.transport.send('g', [numbered('2', '1', i)]);
        if (i % 50 === 0) await turn();
      }
      for (const node of [a, b]) await allArrive(stage, node.inbox.messages, 500);
      for (const node of [a, b]) assert.ok(node.inbox.messages.every((message, i) => message.term === i + 1));
    },
  },
  {
    name: 'send never throws, even if the peer is unreachable or the transport is closed',
    async run(stage) {
      const a = await startMember(stage, { nodeId: '1' });
      const away = await stage.unusedAddress();
      a.transport.setPeers('g', new Map([['2', away]]));
      for (let i = 1; i <= 100; i += 1) a.transport.send('g', [numbered('1', '2', i)]);
      await turn();
      await a.transport.close();
      a.transport.send('g', [numbered('1', '2', 1)]);
      a.transport.setPeers('g', new Map());
      a.transport.detach('g');
    },
  },
  {
    name: 'delivers nothing after close; close is idempotent',
    async run(stage) {
      const [a, b] = await connectedPair(stage);
      for (let i = 1; i <= 100; i += 1) {
        a.transport.send('g', [piece('1', '2', i, pattern(5000, i))]);
        a.transport.send('g', [numbered('1', '2', i)]);
      }
      await b.transport.close();
      const count = b.inbox.messages.length;
      for (let i = 0; i < 20; i += 1) await turn();
      assert.equal(b.inbox.messages.length, count);
      await b.transport.close();
    },
  },
];

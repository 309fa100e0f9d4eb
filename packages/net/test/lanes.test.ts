import { silent, systemClock } from '@raft/core';
import type { Message } from '@raft/core';
import { expect, test } from 'vitest';
import { decodeEnvelope } from '@raft/proto';
import type { Hello } from '@raft/proto/internal';
import { throttledLog } from '../src/log/throttled-log.js';
import { EnvelopeQueue } from '../src/peer/envelope-queue.js';
import { inLanes } from '../src/peer/lanes.js';
import type { EnvelopeSource } from '../src/peer/envelope-queue.js';
import type { LaneEvents } from '../src/peer/lanes.js';
import type { PeerWriter } from '../src/peer/peer.js';

interface Lane {
  readonly hello: Hello;
  readonly events: LaneEvents;
  source: EnvelopeSource | undefined;
  ended: string | undefined;
  /** Simulates the other side accepting the connection. */
  open(takesBulk: boolean): void;
}

function newQueue() {
  const clock = systemClock();
  const limits = {
    maxQueuedBytes: 1_000_000,
    minBackoffMs: 1,
    maxBackoffMs: 1,
    maxEnvelopeBytes: 1e6,
    maxEnvelopeName: '',
  };
  return new EnvelopeQueue('2', { limits, logger: silent, log: throttledLog(silent, clock) });
}

function dialed() {
  const queue = newQueue();
  const lanes: Lane[] = [];
  const reported: string[] = [];
  const dial = inLanes((_, hello, events) => {
    const writer: PeerWriter = { unsentBytes: 0, wake() {}, flush() {}, drain: (done) => done(), stop() {} };
    const end = (reason: string): void => {
      if (lane.ended !== undefined) return;
      lane.ended = reason;
      events.closed({ reason, opened: lane.source !== undefined, refused: false });
    };
    const lane: Lane = {
      hello,
      events,
      source: undefined,
      ended: undefined,
      open: (takesBulk) =>
        events.opened((source) => {
          lane.source = source;
          return writer;
        }, takesBulk),
    };
    lanes.push(lane);
    return { finish: end, destroy: end };
  });
  const hello: Hello = { kind: 'peer', clusterId: 'c', nodeId: '1', targetId: '2', address: '' };
  const link = dial('2:1', hello, queue, {
    opened: () => void reported.push('opened'),
    closed: ({ reason, opened }) => void reported.push(`closed: ${reason}, ${opened ? 'was open' : 'never open'}`),
  });
  return { queue, lanes, reported, link };
}

const ids = { from: '1', to: '2', term: 1 } as const;
const small: Message = { type: 'timeoutNow', ...ids };
const large: Message = { type: 'propose', ...ids, id: 1, commands: [] };

test('sends small and bulk messages on separate connections if the peer accepts two', () => {
  const { queue, lanes, reported, link } = dialed();
  lanes[0]!.open(true);
  expect([reported, lanes[1]!.hello.bulk]).toEqual([[], true]);
  lanes[1]!.open(true);
  expect(reported).toEqual(['opened']);
  for (const message of [large, small]) queue.add('g', message, 0);
  expect(lanes.map(({ source }) => source!.bytes)).toEqual([64, 64]);
  link.finish('enough');
  expect(reported).toEqual(['opened', 'closed: enough, was open']);
});

test('sends all messages in order on one connection if the peer accepts only one', () => {
  const { queue, lanes, reported } = dialed();
  lanes[0]!.open(false);
  for (const message of [large, small]) queue.add('g', message, 0);
  expect([lanes.length, lanes[0]!.source!.bytes, reported]).toEqual([1, 128, ['opened']]);
});

test('closes both connections when one breaks, and reports it once', () => {
  const { lanes, reported } = dialed();
  for (const each of [0, 1]) lanes[each]!.open(true);
  lanes[1]!.ended = 'broken';
  lanes[1]!.events.closed({ reason: 'broken', opened: true, refused: false });
  expect(lanes[0]!.ended).toBe('broken');
  expect(reported).toEqual(['opened', 'closed: broken, was open']);
});

test('small envelopes use pooled memory', () => {
  const queue = newQueue();
  const envelopes = ['g', 'h'].map((group) => {
    queue.add(group, small, 0);
    return queue.all.next()!;
  });
  expect(envelopes.map((each) => decodeEnvelope(each).groupId)).toEqual(['g', 'h']);
  expect(envelopes.filter((each) => each.buffer.byteLength > each.length)).toHaveLength(2);
});

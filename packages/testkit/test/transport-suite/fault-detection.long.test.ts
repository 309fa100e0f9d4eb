import type { TransportWorld } from '@raft/testkit';
import { transportSuite } from '@raft/testkit';
import { testSuite } from '@raft/testkit/vitest';
import { describe, expect, test } from 'vitest';
import type { TestContext } from 'vitest';
import { tcpWorld } from '../../../transport-tcp/test/support/world.js';
import { broken, dropsWhileConnecting } from './broken.js';
import { receives } from './wrap.js';

const patienceMs = 400;
/** A case that takes longer than this counts as failed, as it would under a test runner's timeout. */
const limitMs = 1500;

/** Maps each case of the suite to the faults that it must detect. */
const breakers: Readonly<Record<string, readonly (keyof typeof broken)[]>> = {
  'delivers every message type unchanged': ['modifies messages'],
  'delivers all messages to a responsive peer, in send order': ['reorders messages', 'loses some messages'],
  'one send call can address several peers': ['sends only to the first peer in a send call'],
  'never delivers synchronously within send': ['delivers synchronously within send'],
  'each receive call has messages from a single sender': ['mixes senders'],
  'delivers messages only to their own group': ['sends everything to one group'],
  'drops messages to unknown peers and to the node itself without an error': ['throws for unknown peers'],
  'a group has one receiver, which can be detached and replaced': ['does not detach'],
  'two peers can send to each other at the same time': ['sends in one direction only', 'reorders messages'],
  'send never throws, even if the peer is unreachable or the transport is closed': ['throws after close'],
  'delivers nothing after close; close is idempotent': ['keeps delivering after close'],
  'delivers messages of 0 bytes to 4 MiB intact': ['truncates large messages'],
  'delivers snapshot chunks of up to 1 MiB intact and in order': ['truncates large messages', 'reorders messages'],
  'does not reuse the buffers of delivered messages': ['reuses its buffers'],
  'retaining a small message does not retain the buffers of large ones': ['delivers views of large buffers'],
  'a full send queue drops the newest messages, and accepts others once it has drained': [
    'ignores maxQueuedBytes',
    'drops the oldest messages',
  ],
  'queued snapshot chunks do not crowd out other messages': ['lets snapshot chunks fill the queue'],
  'other messages overtake queued snapshot chunks': ['sends messages strictly one at a time'],
  'an unreachable peer does not delay the others': ['blocks on the first peer in a send call'],
  'the send queue of an unreachable peer is bounded': [
    'queues without limit for disconnected peers',
    'queues without limit for peers that never connected',
  ],
  'an unresponsive peer does not delay the others': ['blocks on the first peer in a send call'],
  'a group with large messages does not starve another': ['starves one group'],
  'reconnects to a peer after each restart': ['never reconnects'],
  'reports peerDown to every group, and only for the peer that stopped': [
    'never reports peerDown',
    'reports peer events to only one group',
    'reports peerDown for connected peers',
  ],
  'reports peerDown again for a peer that reconnected and stopped': [
    'never reconnects',
    'reports peerDown for connected peers',
  ],
  'reports peerUp to every group for a peer that restarted, even if nothing is sent to it': [
    'never reports peerUp',
    'reports peer events to only one group',
  ],
  'reports peerDown for a silent peer, even if nothing is sent to it': ['never reports peerDown'],
  'can reply to a peer that it knows only from an incoming connection': ['replies only to configured peers'],
  'an address from setPeers overrides the one that the peer announces': [
    'prefers announced addresses to those from setPeers',
  ],
  'sends nothing to a removed peer that has not connected itself': ['never forgets a removed peer'],
  'sends only to the new address of a peer that has moved': ['keeps using the first address of a peer'],
  'rejects a node whose id is not the expected one': ['does not check the node id at an address'],
  'rejects nodes of another cluster, on incoming and outgoing connections': ['ignores the cluster id'],
  'a request receives its response': ['ignores the call handler'],
  'delivers empty and large payloads intact': ['truncates large responses'],
  'concurrent requests can be answered in any order': ['mixes up responses'],
  'requests on one channel arrive in order': ['reorders requests'],
  'a call that the handler fails rejects with RAFT_CHANNEL_REFUSED and its message': [
    'turns a failed call into a response',
  ],
  'ignores all but the first response to a call': ['uses the last response to a call'],
  'a node without a call handler rejects requests': ['responds without a call handler'],
  'a request without a response rejects with RAFT_TIMEOUT and cancels the call once': [
    'ignores timeouts',
    'does not cancel calls',
  ],
  'an aborted request rejects with RAFT_ABORTED and cancels the call': [
    'ignores abort signals',
    'does not cancel calls',
  ],
  'a request to an unreachable node rejects with RAFT_CHANNEL_LOST, as not delivered': [
    'reports every failed request as maybe delivered',
  ],
  'closing a node rejects requests in flight with RAFT_CHANNEL_LOST, as maybe delivered': ['leaves requests hanging'],
  'closing a channel rejects requests in flight and later ones': ['does not close channels'],
  'a channel connects to a node that starts later, and again after a restart': ['never retries a failed connection'],
  'a pending request does not block another channel': ['serves one request at a time'],
};

function good(peerTimeoutMs = 300): TransportWorld {
  const world = tcpWorld();
  return { ...world, start: (options) => world.start({ limits: { peerTimeoutMs }, ...options }) };
}

/** Runs one case with a fault. Resolves with its error, or undefined if the case passes. */
async function failureOf(
  name: string,
  fault: (world: TransportWorld) => TransportWorld,
  onTestFinished: TestContext['onTestFinished'],
): Promise<unknown> {
  const open = (): TransportWorld => {
    const world = fault(good());
    // A case that hangs never disposes of its world.
    onTestFinished(() => world.dispose());
    return world;
  };
  const { cases } = transportSuite({ name: 'broken', open, patienceMs });
  const found = cases.find((each) => each.name === name);
  if (found === undefined) throw new Error(`the suite has no case ${name}`);
  const end = found.run().then(
    () => undefined,
    (error: unknown) => error,
  );
  const limit = new Promise((resolve) => {
    setTimeout(resolve, limitMs, 'hangs');
  });
  return Promise.race([end, limit]);
}

test('every case of the transport suite has a faulty transport, and every faulty transport is used', () => {
  const { cases } = transportSuite({ name: 'broken', open: good });
  expect(Object.keys(breakers).toSorted()).toEqual(cases.map(({ name }) => name).toSorted());
  const used = new Set(Object.values(breakers).flat());
  expect(Object.keys(broken).filter((name) => !used.has(name))).toEqual([]);
});

// This case measures the memory of the whole process, which a concurrent case could free in the meantime.
const measuresMemory = 'the send queue of an unreachable peer is bounded';

describe(measuresMemory, () => {
  test.for(breakers[measuresMemory] ?? [])('fails for a transport that %s', async (fault, { onTestFinished }) => {
    expect(await failureOf(measuresMemory, broken[fault]!, onTestFinished)).toBeDefined();
  });
});

// The cases run concurrently, because most of their time is spent waiting for messages that never arrive.
describe.concurrent.each(Object.entries(breakers).filter(([name]) => name !== measuresMemory))('%s', (name, faults) => {
  test.for(faults)('fails for a transport that %s', async (fault, { onTestFinished }) => {
    expect(await failureOf(name, broken[fault]!, onTestFinished)).toBeDefined();
  });
});

test('reports duplicate messages as duplicates, not as lost', async ({ onTestFinished }) => {
  const twice = receives((messages) => messages.flatMap((one) => (one.term === 9 ? [one, one] : [one])));
  const name = 'delivers all messages to a responsive peer, in send order';
  expect(await failureOf(name, twice, onTestFinished)).toMatchObject({
    message: 'received 2001 messages, expected 2000; check for duplicate delivery',
  });
});

// The contract allows a transport to drop messages until it is connected. The peer timeout is longer here, so that a
// busy machine does not make a peer look unresponsive.
testSuite(
  transportSuite({
    name: 'a transport that drops messages while connecting',
    open: () => dropsWhileConnecting()(good(1500)),
  }),
);

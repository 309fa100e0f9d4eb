import { createNode, seededRandom } from '@raft/core';
import { memoryStorage } from '@raft/storage-memory';
import { describe, expect, onTestFinished, test } from 'vitest';
import { seed } from '../../support/seed.js';
import { virtualClock } from '../../support/virtual-clock.js';
import { distantNetwork } from '../support/distant-network.js';
import type { Distance } from '../support/distant-network.js';

const MIN_TIMEOUT_MS = 500;

/** Starts a cluster with the default timing. */
async function start(distance: Distance, count = 3) {
  const clock = virtualClock({ holdDeferred: true });
  const random = seededRandom(seed);
  const network = distantNetwork(clock, random, distance);
  const ids = Array.from({ length: count }, (_, at) => String(at + 1));
  const bootstrap = Object.fromEntries(ids.map((id) => [id, `node${id}:1`]));
  const stateMachine = () => ({
    apply: (all: readonly unknown[]) => [...all],
    query() {},
    async *snapshot() {},
    async restore() {},
  });
  const transports = new Map(ids.map((id) => [id, network.transport(id)]));
  const nodes = [...transports].map(([id, transport]) =>
    createNode({
      id,
      transport,
      storage: memoryStorage(),
      stateMachine: stateMachine(),
      bootstrap,
      clock,
      random,
      logger() {},
    }),
  );
  for (const transport of transports.values()) await transport.start();
  for (const node of nodes) await node.start();
  onTestFinished(async () => void (await Promise.all(nodes.map((node) => node.stop()))));
  clock.advanceSync(0);
  await clock.advance(8000);

  const leader = (except?: string) => nodes.find((node) => node.id !== except && node.status().role === 'leader')!;
  const reset = (id: string) => network.reset((from, to) => from === id || to === id);
  return {
    clock,
    network,
    nodes,
    leader,
    reset,
    /** Returns whether the fault has ended the leader's term. */
    async deposes(fault: (id: string) => unknown): Promise<boolean> {
      const { id, term } = leader().status();
      await fault(id);
      // The next fault needs connections that have lasted a second, and falls elsewhere between two heartbeats.
      await clock.advance(2000 + 100 * random());
      return nodes.some((node) => node.status().term > term);
    },
    /** Cuts the leader off, and returns the milliseconds until it has a successor. */
    async failoverMs(redial: 'refused' | 'hangs'): Promise<number> {
      const [{ id }, from] = [leader(), clock.now()];
      network.outcomeOf = (...pair) => (pair.includes(id) ? redial : 'opens');
      reset(id);
      await clock.until(() => leader(id) !== undefined, 'there is a successor');
      const elapsedMs = clock.now() - from;
      network.outcomeOf = () => 'opens';
      await clock.advance(6000 + 100 * random());
      return elapsedMs;
    },
  };
}

async function repeat<T>(count: number, run: () => Promise<T>): Promise<T[]> {
  const results: T[] = [];
  while (results.length < count) results.push(await run());
  return results;
}

describe(`a healthy leader stays (seed ${seed})`, () => {
  const distances = [1, 20, 70].flatMap((roundTripMs) =>
    [1, 2, 3, 4].map((handshakeTrips) => ({ roundTripMs, handshakeTrips })),
  );

  test.each(distances)(
    'if its connections are reset, with $handshakeTrips trips of $roundTripMs ms',
    async (distance) => {
      const { deposes, reset } = await start(distance);
      expect(await repeat(20, () => deposes(reset))).not.toContain(true);
    },
  );

  test.each([
    ['from', 0],
    ['to', 1],
  ])('if connections %s it are refused for 150 ms', async (_, end) => {
    const { clock, deposes, network } = await start({ roundTripMs: 1, handshakeTrips: 2 });
    const outage = async (id: string) => {
      network.outcomeOf = (...pair) => (pair[end] === id ? 'refused' : 'opens');
      network.reset((...pair) => pair[end] === id);
      await clock.advance(150);
      network.outcomeOf = () => 'opens';
    };
    expect(await repeat(10, () => deposes(outage))).not.toContain(true);
  });
});

describe(`a crashed leader is replaced (seed ${seed})`, () => {
  test.each([3, 5, 7])('as soon as it refuses a connection, however slow a handshake is (%i voters)', async (count) => {
    const { failoverMs } = await start({ roundTripMs: 70, handshakeTrips: 4 }, count);
    // The refusal or the shortest wait, then the pre-vote and the vote.
    expect(Math.max(...(await repeat(5, () => failoverMs('refused'))))).toBeLessThanOrEqual(75 + 2 * 70);
  });

  test.each([3, 5, 7])('after two handshakes and 100 ms if new connections hang (%i voters)', async (count) => {
    const { failoverMs } = await start({ roundTripMs: 5, handshakeTrips: 2 }, count);
    for (const ms of await repeat(5, () => failoverMs('hangs'))) expect(ms).toBeCloseTo(2 * 20 + 100 + 2 * 5);
  });

  test('as soon as its lease has ended', async () => {
    const { clock, failoverMs, leader } = await start({ roundTripMs: 1, handshakeTrips: 2 });
    const waits = await repeat(10, async () => {
      void leader().barrier({ level: 'lease' });
      await clock.advance(1);
      return failoverMs('refused');
    });
    for (const ms of waits)
      expect(ms).toSatisfy((each: number) => each >= MIN_TIMEOUT_MS && each < MIN_TIMEOUT_MS + 30);
  });

  test('within an election timeout, although its port is soon open again', async () => {
    const { clock, leader, network, nodes, reset } = await start({ roundTripMs: 1, handshakeTrips: 2 });
    const old = leader();
    void old.barrier({ level: 'lease' });
    await clock.advance(1);
    network.outcomeOf = (...pair) => (pair.includes(old.id) ? 'refused' : 'opens');
    reset(old.id);
    await clock.advance(5);
    await old.stop();
    // Followers with the shortest timeout make any extension visible.
    for (const node of nodes) if (node !== old) node.configure({ electionTimeoutMs: { min: 500, max: 520 } });
    await clock.advance(100);
    network.outcomeOf = () => 'opens';
    await clock.advance(MIN_TIMEOUT_MS - 50);
    expect(leader()).toBeDefined();
  });
});

test('a follower holds a command while it cannot connect to the leader, although heartbeats arrive', async () => {
  const { clock, leader, network, nodes } = await start({ roundTripMs: 1, handshakeTrips: 2 });
  const { id } = leader();
  network.outcomeOf = (_, to) => (to === id ? 'refused' : 'opens');
  network.reset((_, to) => to === id);
  await clock.advance(120);
  const follower = nodes.find((node) => node.id !== id)!;
  const outcomes = Promise.allSettled([
    follower.propose(Uint8Array.of(1)),
    follower.propose(Uint8Array.of(2), { timeoutMs: 50 }),
  ]);
  await clock.advance(200);
  network.outcomeOf = () => 'opens';
  await clock.advance(6000);
  expect(await outcomes).toMatchObject([
    { status: 'fulfilled' },
    {
      reason: {
        code: 'RAFT_TIMEOUT',
        maybeDone: false,
        message: expect.stringContaining(`connection to leader ${id}`),
      },
    },
  ]);
});

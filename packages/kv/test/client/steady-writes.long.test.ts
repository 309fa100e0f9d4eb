import type { Message, RaftError } from '@raft/core';
import { describe, expect, it } from 'vitest';
import { start } from '../support/routed-client.js';

type Cluster = Awaited<ReturnType<typeof start>>;

interface Write {
  readonly startedAt: number;
  latencyMs?: number;
  revision?: number;
  error?: RaftError;
}

/** Starts 50 writes per second, whether or not earlier ones have finished. Times are relative to the first write. */
async function writeSteadily({ client, time, run }: Cluster, durationMs: number, timeoutsMs: readonly number[]) {
  const origin = time.now();
  const writes: Write[] = [];
  const calls: Promise<unknown>[] = [];
  for (let step = 0; step < durationMs / 20; step++) {
    const write: Write = { startedAt: time.now() - origin };
    writes.push(write);
    calls.push(
      client.set('k', 'v', { timeoutMs: timeoutsMs[step % timeoutsMs.length] }).then(
        ({ revision }) => Object.assign(write, { revision, latencyMs: time.now() - origin - write.startedAt }),
        (error: RaftError) => (write.error = error),
      ),
    );
    await time.advance(20);
  }
  await run(Promise.all(calls));
  const revisions = writes.flatMap(({ revision }) => revision ?? []);
  expect(revisions).toEqual([...new Set(revisions)].sort((a, b) => a - b));
  return writes;
}

/** The longest latency of the writes that started in a period, or Infinity if one of them failed. */
function slowest(writes: readonly Write[], from: number, to: number): number {
  const within = writes.filter(({ startedAt }) => startedAt >= from && startedAt < to);
  expect(within.length).toBeGreaterThan(0);
  return Math.max(...within.map(({ latencyMs = Infinity }) => latencyMs));
}

/** Drops all messages between the nodes, without telling them. */
function stall({ network, time }: Cluster, afterMs: number, durationMs: number): void {
  time.setTimer(time.now() + afterMs, () => {
    const unblock = network.block(() => true);
    time.setTimer(time.now() + durationMs, unblock);
  });
}

describe.each([
  ['with one timeout', [5000], {}],
  ['although the node sheds the writes that are about to expire', [5000], { waitedMs: 200 }],
  ['although every other write has expired', [30_000, 2000], {}],
] as const)('steady writes recover from a stall %s', (_, timeoutsMs, setup) => {
  it.each(['remote', 'leader', 'follower'] as const)('%s', async (where) => {
    const cluster = await start(where, { roundTripMs: 150, ...setup });
    await cluster.run(cluster.client.set('k', 'v'));
    stall(cluster, 500, 6000);
    const writes = await writeSteadily(cluster, 16_000, timeoutsMs);
    expect(slowest(writes, 10_000, 11_000)).toBeLessThan(1000);
  });
});

describe('a follower that loses a message', () => {
  async function loseOne(type: string) {
    const cluster = await start('follower', { roundTripMs: 20 });
    await cluster.run(cluster.client.set('k', 'v'));
    let seen = 0;
    cluster.network.block((message: Message) => message.type === type && ++seen === 1);
    return cluster;
  }

  it.each(['propose', 'proposeResponse'])('retries when its link returns: %s', async (type) => {
    const cluster = await loseOne(type);
    const { network, time, leader, follower } = cluster;
    time.setTimer(time.now() + 50, () => network.cut(leader.id, follower.id));
    time.setTimer(time.now() + 80, () => network.heal());
    expect(slowest(await writeSteadily(cluster, 200, [30_000]), 0, 200)).toBeLessThan(300);
  });

  it.each(['propose', 'proposeResponse'])('retries after an election timeout if no link broke: %s', async (type) => {
    expect(slowest(await writeSteadily(await loseOne(type), 200, [30_000]), 0, 200)).toBeLessThan(800);
  });

  it('applies the retried command once', async () => {
    const { client, run } = await loseOne('proposeResponse');
    expect((await run(client.increment('n'))).value).toBe(1);
    expect((await run(client.increment('n'))).value).toBe(2);
  });
});

it('a write with a long timeout does not keep later ones at a server that has gone silent', async () => {
  const cluster = await start('remote');
  const { client, run, leader, silent } = cluster;
  await run(client.set('k', 'v'));
  silent.add(leader.id);
  cluster.network.isolate(leader.id);
  const first = client.set('k', 'first', { timeoutMs: 30_000 });
  expect(slowest(await writeSteadily(cluster, 1000, [5000]), 0, 1000)).toBeLessThan(4000);
  await run(first);
});

describe('the error of a failed call', () => {
  it('does not blame the quorum for a timeout that is shorter than a round trip', async () => {
    const { leader, follower, run } = await start('follower', { roundTripMs: 150 });
    const messages = [leader, follower].map((node) => node.barrier({ timeoutMs: 50 }).catch(({ message }) => message));
    expect(await run(Promise.all(messages))).toEqual([
      'the read was not confirmed in time: still waiting for a response from the followers',
      'the read was not confirmed in time: still waiting for a response from the leader',
    ]);
  });

  it.each(['remote', 'leader', 'follower'] as const)('states an unknown outcome once (%s)', async (where) => {
    const cluster = await start(where);
    await cluster.run(cluster.client.set('k', 'v'));
    stall(cluster, 0, 6000);
    const writes = await writeSteadily(cluster, 3000, [150, 300, 450, 600, 1000]);
    for (const { error } of writes) {
      expect(error!.message.split('may or may not').length - 1).toBe(error!.maybeDone ? 1 : 0);
      expect(error!.message).not.toContain('the read');
    }
  });
});

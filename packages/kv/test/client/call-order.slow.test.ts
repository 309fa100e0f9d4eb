import type { Message } from '@raft/core';
import { describe, expect, it } from 'vitest';
import type { KvClient } from '../../src/index.js';
import { start } from '../support/routed-client.js';

function anyWrite(client: KvClient, step: number, value = 'v'): Promise<{ readonly revision: number }> {
  if (step % 5 === 0) return client.set('k', value);
  if (step % 5 === 1) return client.delete('k');
  if (step % 5 === 2) return client.increment('counter');
  if (step % 5 === 3) return client.transaction({ success: [{ set: 'k', value }, { get: 'k' }] });
  return client.compareAndSet(`new/${step}`, { absent: true }, value) as Promise<{ readonly revision: number }>;
}

const sorted = (revisions: readonly number[]): number[] => [...new Set(revisions)].sort((a, b) => a - b);

describe.each(['remote', 'leader', 'follower'] as const)('the writes of a client (%s) apply in call order', (where) => {
  it('while its session opens and heartbeats arrive', async () => {
    const { client, overlap } = await start(where);
    const revisions = await overlap(60, (step) => anyWrite(client, step));
    expect(revisions).toEqual(sorted(revisions));
  });

  it('when the leader rejects large writes and has space for small ones', async () => {
    const { client, run, overlap } = await start(where, { maxUncommittedBytes: 2048 });
    await run(client.set('k', 'v'));
    const revisions = await overlap(20, (step) => anyWrite(client, step, 'v'.repeat(1200)));
    expect(revisions).toEqual(sorted(revisions));
  });

  it('across a failover', async () => {
    const { client, network, leader, time, run, overlap } = await start(where);
    await run(client.set('k', 'v'));
    time.setTimer(time.now() + 10, () => network.isolate(leader.id));
    time.setTimer(time.now() + 1200, () => network.heal());
    const revisions = await overlap(40, (step) => anyWrite(client, step));
    expect(revisions).toEqual(sorted(revisions));
  });

  it('around a write that fails', async () => {
    const { client, run } = await start(where);
    await run(client.set('k', 'text'));
    const aborted = { signal: AbortSignal.abort() };
    const writes = [client.set('a', '1'), client.increment('k'), client.set('a', '2', aborted), client.set('a', '3')];
    const outcomes = await run(Promise.allSettled(writes));
    expect(outcomes.map(({ status }) => status)).toEqual(['fulfilled', 'rejected', 'rejected', 'fulfilled']);
    expect((await writes[3]!).revision).toBeGreaterThan((await writes[0]!).revision);
  });

  it.each(['batches', 'separate requests'])('without a round trip for each refused write, in %s', async (form) => {
    const { client, run, sent } = await start(where, { maxValueBytes: 10 });
    await run(client.set('k', 'v'));
    const write = (value: string): Promise<{ readonly revision: number }> =>
      form === 'batches' ? client.set('k', value) : client.transaction({ success: [{ set: 'k', value }] });
    sent.requests = sent.roundTrips = 0;
    const writes = Array.from({ length: 200 }, (_, step) => write(step % 2 === 0 ? 'v'.repeat(11) : 'v'));
    const outcomes = await run(Promise.allSettled(writes));
    const revisions = outcomes.flatMap((outcome) => (outcome.status === 'fulfilled' ? [outcome.value.revision] : []));
    expect(revisions).toHaveLength(100);
    expect(revisions).toEqual(sorted(revisions));
    expect(sent.roundTrips).toBeLessThanOrEqual(5);
    expect(sent.requests).toBeLessThanOrEqual(2 * writes.length);
  });
});

describe('a follower', () => {
  it.each(['propose', 'proposeResponse'])('keeps the call order when a %s message is lost', async (type) => {
    const { client, network, run, overlap } = await start('follower');
    await run(client.set('k', 'v'));
    let seen = 0;
    network.block((message: Message) => message.type === type && ++seen === 2);
    const revisions = await overlap(30, (step) => anyWrite(client, step));
    expect(seen).toBeGreaterThan(2);
    expect(revisions).toEqual(sorted(revisions));
  });
});

it.each(['remote', 'follower'] as const)('a job (%s) keeps its lock during a burst of large writes', async (where) => {
  // The burst occupies the link for two TTLs.
  const { client, run } = await start(where, { bytesPerMs: 2000 });
  const value = new Uint8Array(100_000);
  const write = (): Promise<unknown> => client.set('k', value, { timeoutMs: 30_000 });
  const job = async (): Promise<number> => (await Promise.all(Array.from({ length: 100 }, write))).length;
  expect(await run(client.withLock('job', job, { ttlMs: 2500 }))).toBe(100);
});

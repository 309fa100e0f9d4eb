import { type Clock, type Connector, type Message, seededRandom, startNode } from '@raft/core';
import { kvV1 } from '@raft/proto';
import { memoryStorage } from '@raft/storage-memory';
import { memoryNetwork } from '@raft/transport-memory';
import { describe, expect, it, onTestFinished } from 'vitest';
import { KvClient, kvService, KvStateMachine } from '../../src/index.js';
import { virtualClock } from '../support/clock.js';
import { watch } from '../support/outcome.js';

const members = { 1: '1', 2: '2', 3: '3' };
const forwardField = kvV1.Request.encode({ forward: true }).finish();

interface Setup {
  readonly maxUncommittedBytes?: number;
  readonly maxValueBytes?: number;
  /** The bandwidth from the client to its server. */
  readonly bytesPerMs?: number;
}

/** Three nodes in virtual time, and a client. An embedded client has one server, which forwards its writes. */
async function start(
  where: 'remote' | 'leader' | 'follower',
  { maxUncommittedBytes = 2 ** 26, maxValueBytes = 2 ** 20, bytesPerMs }: Setup = {},
) {
  const time = virtualClock();
  const clock: Clock = { ...time, defer: (task) => void time.setTimer(time.now(), task) };
  const network = memoryNetwork({ clock, faults: { delayMs: { min: 2, max: 2 } } });
  async function run<Value>(promise: Promise<Value>): Promise<Value> {
    const outcome = watch(promise);
    while (!outcome.settled && time.now() < 60_000) await time.advance(10);
    expect(outcome.settled).toBe(true);
    return promise;
  }
  const starting = Object.keys(members).map((id) =>
    startNode({
      id,
      clock,
      random: seededRandom(Number(id)),
      storage: memoryStorage(),
      transport: network.transport({ nodeId: id, address: id }),
      stateMachine: new KvStateMachine(),
      service: (node) => kvService(node, { maxValueBytes }),
      bootstrap: members,
      heartbeatIntervalMs: 150,
      electionTimeoutMs: { min: 500, max: 700 },
      maxUncommittedBytes,
    }),
  );
  const nodes = await run(Promise.all(starting));
  await time.advance(1500);
  const leader = nodes.find((node) => node.status().role === 'leader')!;
  const follower = nodes.find((node) => node !== leader)!;

  let linkFreeAt = 0;
  /** A round trip starts with a request that is sent while no other is in flight. */
  const sent = { requests: 0, roundTrips: 0, inFlight: 0 };
  const connector: Connector = {
    connect(address) {
      const channel = network.connector().connect(address);
      const send = channel.request.bind(channel);
      channel.request = async (payload, options) => {
        sent.requests++;
        if (sent.inFlight++ === 0) sent.roundTrips++;
        if (bytesPerMs !== undefined) {
          linkFreeAt = Math.max(linkFreeAt, time.now()) + payload.length / bytesPerMs;
          await new Promise<void>((resolve) => void time.setTimer(linkFreeAt, resolve));
        }
        return send(where === 'remote' ? payload : Buffer.concat([payload, forwardField]), options).finally(
          () => sent.inFlight--,
        );
      };
      return channel;
    },
  };
  const peers = { remote: [follower.id, ...Object.keys(members)], leader: [leader.id], follower: [follower.id] }[where];
  const client = new KvClient({ peers, connector, clock, random: seededRandom(1), refreshMs: 0 });
  onTestFinished(async () => {
    client.close();
    await run(Promise.all(nodes.map((node) => node.stop())));
  });

  /** Starts one write per millisecond without waiting, and returns their revisions in call order. */
  async function overlap(count: number, write: (step: number) => Promise<{ readonly revision: number }>) {
    const writes: Promise<{ readonly revision: number }>[] = [];
    for (let step = 0; step < count; step++) {
      writes.push(write(step));
      await time.advance(1);
    }
    return (await run(Promise.all(writes))).map(({ revision }) => revision);
  }
  return { client, network, leader, time, run, overlap, sent };
}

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

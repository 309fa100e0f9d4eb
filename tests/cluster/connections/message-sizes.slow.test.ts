import { createNode, seededRandom } from '@raft/core';
import type { Clock, NodeId, RaftNodeOptions, Transport } from '@raft/core';
import { pipeTransport } from '@raft/net';
import type { Pipe, PipeEvents, PipeNetwork, PipeTransportOptions } from '@raft/net';
import { memoryStorage } from '@raft/storage-memory';
import { memoryNetwork } from '@raft/transport-memory';
import { describe, expect, onTestFinished, test } from 'vitest';
import { seed } from '../../support/seed.js';
import { virtualClock } from '../../support/virtual-clock.js';
import { byteCounter } from '../support/byte-counter.js';

const LIMIT = 32_768;

type Limits = Pick<PipeTransportOptions, 'maxMessageBytes' | 'maxQueuedBytes'>;

/** Pipes with a delay of 1 ms. Like a socket, a pipe closes if a message exceeds the receiver's limit. */
function pipes(clock: Clock, limitOf: (id: NodeId) => number): PipeNetwork {
  const listeners = new Map<string, (open: (events: PipeEvents) => Pipe) => void>();
  const later = (task: () => void): void => void clock.setTimer(clock.now() + 1, task);
  return {
    async listen(address, accept) {
      listeners.set(address, accept);
      return { close: () => void listeners.delete(address) };
    },
    connect(address, client) {
      let server: PipeEvents | undefined;
      let isClosed = false;
      const close = (): void => {
        if (!isClosed) later(() => [client, server].forEach((events) => events?.closed('closed')));
        isClosed = true;
      };
      const pipeTo = (events: () => PipeEvents | undefined, limit: number): Pipe => ({
        close,
        send(message, sent) {
          const copy = message.slice();
          later(() => {
            if (copy.length > limit) close();
            if (isClosed) return;
            events()?.received(copy);
            sent();
          });
        },
      });
      later(() => {
        if (isClosed) return;
        listeners.get(address)?.((events) => {
          server = events;
          return pipeTo(() => client, Infinity);
        });
        if (server === undefined) close();
        else client.opened();
      });
      return pipeTo(() => server, limitOf(address.split(':')[1]!));
    },
  };
}

interface Setting {
  readonly limits: (id: NodeId) => Limits;
  readonly count?: number;
  readonly options?: Partial<
    Pick<
      RaftNodeOptions<never, never, never, never>,
      'maxInflightBytes' | 'retainedEntries' | 'cacheBytes' | 'snapshotThresholdBytes' | 'snapshotThresholdEntries'
    >
  >;
  /** Replaces the pipes. */
  readonly transports?: (clock: Clock) => (id: NodeId) => Transport;
  readonly hidesLimits?: boolean;
}

/** Starts a cluster that node 1 leads. */
async function start({ limits, count = 3, options, transports, hidesLimits = false }: Setting) {
  const clock = virtualClock({ holdDeferred: true });
  const random = seededRandom(seed);
  const network = pipes(clock, (id) => limits(id).maxMessageBytes ?? Infinity);
  const ids = Array.from({ length: count }, (_, at) => String(at + 1));
  const bootstrap = Object.fromEntries(ids.map((id) => [id, `localhost:${id}`]));
  const storages = new Map(ids.map((id) => [id, memoryStorage()]));
  const lines: { event: unknown; message: string }[] = [];
  const logger = (_: string, message: string, fields?: Readonly<Record<string, unknown>>): void =>
    void lines.push({ event: fields?.['event'], message });
  const custom = transports?.(clock);

  async function run(id: NodeId) {
    const shared = { clock, random, logger };
    const transport =
      custom?.(id) ??
      pipeTransport({ nodeId: id, clusterId: 'raft', listen: `localhost:${id}`, ...shared, ...limits(id) }, network);
    if (hidesLimits) Object.assign(transport, { sendLimits: undefined });
    const stateMachine = byteCounter();
    const parts = { transport, stateMachine, storage: storages.get(id) ?? memoryStorage() };
    const node = createNode({
      id,
      ...(ids.includes(id) && { bootstrap }),
      priority: id === '1' ? 2 : 1,
      ...parts,
      ...shared,
      ...options,
    });
    await transport.start();
    await settled(node.start());
    const stop = async (): Promise<void> => void (await settled(node.stop().then(() => transport.close())));
    onTestFinished(stop);
    return { node, stateMachine, stop };
  }

  async function settled<T>(promise: Promise<T>): Promise<T> {
    let isSettled = false;
    const done = (): void => void (isSettled = true);
    promise.then(done, done);
    await clock.settle();
    await clock.until(() => isSettled, 'the call ends', 60_000);
    return promise;
  }

  const members = new Map<NodeId, Awaited<ReturnType<typeof run>>>();
  for (const id of ids) members.set(id, await run(id));
  const node = (id: NodeId) => members.get(id)!.node;
  await clock.until(() => ids.every((id) => node(id).status().leaderId === '1'), 'node 1 leads', 30_000);
  await clock.advance(1000);
  return {
    clock,
    node,
    settled,
    stop: (id: NodeId) => members.get(id)!.stop(),
    run: async (id: NodeId) => void members.set(id, await run(id)),
    logged: (...events: string[]) =>
      lines.filter(({ event }) => events.includes(String(event))).map(({ message }) => message),
    /** Proposes the commands in one step, and returns `done` or the error's message for each. */
    propose: (id: NodeId, sizes: readonly number[]) =>
      settled(
        Promise.all(
          sizes.map((bytes) =>
            node(id)
              .propose(new Uint8Array(bytes))
              .then(
                () => 'done',
                (error: Error) => error.message,
              ),
          ),
        ),
      ),
    converged: (bytes: number) =>
      clock.until(
        () => [...members.values()].every(({ stateMachine }) => stateMachine.bytes === bytes),
        'all members have applied everything',
        5000,
      ),
  };
}

const times = (count: number, bytes: number): number[] => Array.from({ length: count }, () => bytes);
const everywhere = (): Limits => ({ maxMessageBytes: LIMIT });
const on =
  (...ids: NodeId[]) =>
  (id: NodeId): Limits =>
    ids.includes(id) ? { maxMessageBytes: LIMIT } : {};
const tooLarge = (option: string, id: NodeId): unknown =>
  expect.stringMatching(`\\d+ bytes is too large; raise ${option} \\(${LIMIT} on node ${id}\\)`);

describe.each<Setting & { name: string }>([
  { name: 'the same message limit everywhere', limits: everywhere },
  { name: 'a lower message limit on the leader', limits: on('1') },
  { name: 'a lower message limit on one follower', limits: on('3') },
  { name: 'a small send queue', limits: () => ({ maxQueuedBytes: LIMIT }) },
])('with $name', (setting) => {
  test.each([
    { id: '1', count: 300, bytes: 1000 },
    { id: '2', count: 300, bytes: 1000 },
    { id: '1', count: 4000, bytes: 1 },
    { id: '2', count: 4000, bytes: 1 },
  ])('node $id commits a burst of $count commands of $bytes bytes', async ({ id, count, bytes }) => {
    const cluster = await start(setting);
    expect(new Set(await cluster.propose(id, times(count, bytes)))).toEqual(new Set(['done']));
    await cluster.converged(count * bytes);
    expect(cluster.logged('message_too_large', 'messages_dropped')).toEqual([]);
  });

  test.each(['the log', 'a snapshot'])('a follower catches up from %s', async (source) => {
    const cluster = await start({ ...setting, options: { retainedEntries: 0, cacheBytes: 4096 } });
    await cluster.stop('3');
    for (let round = 0; round < 30; round++) await cluster.propose('1', times(10, 1000));
    if (source === 'a snapshot') await cluster.settled(cluster.node('1').snapshot());
    await cluster.clock.advance(2000);
    await cluster.run('3');
    await cluster.converged(300_000);
    expect(cluster.node('3').status().snapshotIndex > 1).toBe(source === 'a snapshot');
    expect(cluster.logged('message_too_large')).toEqual([]);
  });
});

test('a burst fits the queue of a memory network', async () => {
  const transports = (clock: Clock) => {
    const network = memoryNetwork({ clock, maxQueuedBytes: LIMIT });
    return (nodeId: NodeId) => network.transport({ nodeId });
  };
  const cluster = await start({ limits: () => ({}), transports });
  expect(new Set(await cluster.propose('2', times(300, 1000)))).toEqual(new Set(['done']));
});

test.each([
  { maxInflightBytes: undefined, roundTrips: 3 },
  { maxInflightBytes: 60_000, roundTrips: 2 },
])(
  'maxInflightBytes $maxInflightBytes with a queue of 64 KiB sends 110 KB in $roundTrips round trips',
  async (each) => {
    const transports = (clock: Clock) => {
      const network = memoryNetwork({ clock, maxQueuedBytes: 65_536, faults: { delayMs: { min: 50, max: 50 } } });
      return (nodeId: NodeId) => network.transport({ nodeId });
    };
    const cluster = await start({
      limits: () => ({}),
      transports,
      options: { maxInflightBytes: each.maxInflightBytes },
    });
    const startedAt = cluster.clock.now();
    await cluster.propose('1', times(110, 1000));
    expect(Math.round((cluster.clock.now() - startedAt) / 100)).toBe(each.roundTrips);
  },
);

describe('a single large command', () => {
  test.each([
    { id: '1', option: 'maxMessageBytes' },
    { id: '2', option: 'maxMessageBytes' },
    { id: '1', option: 'maxQueuedBytes' },
    { id: '2', option: 'maxQueuedBytes' },
  ])('on node $id either commits or is rejected, at every size near $option', async ({ id, option }) => {
    const cluster = await start({ limits: () => ({ [option]: LIMIT }) });
    const outcomes: string[] = [];
    for (let bytes = LIMIT - 140; bytes < LIMIT - 60; bytes++) outcomes.push(...(await cluster.propose(id, [bytes])));
    const rejected = outcomes.filter((outcome) => outcome !== 'done');
    expect(outcomes[0]).toBe('done');
    expect(rejected).toEqual(rejected.map(() => tooLarge(option, '[12]')));
    // The first rejected command misses the limit by a single byte.
    expect(rejected[0]).toContain(`${LIMIT + 1} bytes`);
    expect(cluster.logged('message_too_large')).toEqual([]);
  });

  test.each([
    { id: '1', limits: everywhere, limited: '1' },
    { id: '2', limits: everywhere, limited: '2' },
    { id: '2', limits: on('1'), limited: '1' },
    { id: '1', limits: on('2', '3'), limited: '2' },
    // Only the leader knows that it cannot pass the command on.
    { id: '2', limits: on('3', '4', '5'), limited: '3', count: 5 },
  ])('on node $id is rejected alone for the limit of node $limited', async ({ id, limited, ...setting }) => {
    const cluster = await start(setting);
    const outcomes = await cluster.propose(id, [1, LIMIT, 2]);
    expect(outcomes).toEqual(['done', tooLarge('maxMessageBytes', limited), 'done']);
    await cluster.converged(3);
  });

  test('commits if it reaches a quorum, and the other follower gets a snapshot', async () => {
    const cluster = await start({ limits: on('3') });
    expect(await cluster.propose('1', [1, LIMIT, 2])).toEqual(['done', 'done', 'done']);
    await cluster.converged(LIMIT + 3);
    expect(cluster.logged('message_too_large')).toEqual([tooLarge('maxMessageBytes', '3')]);
    await cluster.stop('2');
    expect(await cluster.propose('1', [1])).toEqual(['done']);
  });

  test('is rejected while the only follower that could take it is down', async () => {
    const cluster = await start({ limits: on('3') });
    await cluster.stop('2');
    await cluster.clock.advance(100);
    expect(await cluster.propose('1', [LIMIT, 1])).toEqual([tooLarge('maxMessageBytes', '3'), 'done']);
  });

  test('is dropped by the next leader if a follower restarts with a limit that leaves it no quorum', async () => {
    let limits = on();
    const cluster = await start({ limits: (id) => limits(id) });
    await cluster.stop('2');
    await cluster.stop('3');
    limits = on('2', '3');
    const outcome = cluster
      .node('1')
      .propose(new Uint8Array(LIMIT), { timeoutMs: 30_000 })
      .catch((error) => error.code);
    await cluster.run('2');
    await cluster.run('3');
    await cluster.clock.advance(20_000);
    expect(await cluster.propose('1', [1])).toEqual(['done']);
    await cluster.converged(1);
    expect(await outcome).toBe('RAFT_UNKNOWN_OUTCOME');
  });

  test('does not depose a leader whose followers could not elect another', async () => {
    const cluster = await start({ limits: on('3') });
    // The leader accepts the command before it learns that node 2 is stopping.
    const outcome = cluster
      .node('1')
      .propose(new Uint8Array(LIMIT))
      .catch((error) => error.code);
    await cluster.stop('2');
    expect(await cluster.settled(outcome)).toBe('RAFT_UNKNOWN_OUTCOME');
    const { term } = cluster.node('1').status();
    await cluster.clock.advance(30_000);
    expect(cluster.node('1').status()).toMatchObject({ role: 'leader', term, replicationStalled: true });
  });

  test('causes no snapshot if snapshots are turned off, and arrives once the limit is raised', async () => {
    let limits = on('3');
    const options = { snapshotThresholdEntries: 0, snapshotThresholdBytes: 0 };
    const cluster = await start({ limits: (id) => limits(id), options });
    await cluster.propose('1', [LIMIT]);
    await cluster.clock.advance(3000);
    await cluster.stop('3');
    limits = on();
    await cluster.run('3');
    await cluster.converged(LIMIT);
    expect(cluster.node('1').status().snapshotIndex).toBe(0);
  });

  test('commits on a single node, and does not keep a second one from joining', async () => {
    const cluster = await start({ limits: everywhere, count: 1 });
    expect(await cluster.propose('1', [4 * LIMIT])).toEqual(['done']);
    await cluster.run('2');
    await cluster.settled(cluster.node('1').changeMembership({ add: ['2'], addresses: { 2: 'localhost:2' } }));
    await cluster.converged(4 * LIMIT);
  });

  test.each(['maxMessageBytes', 'maxQueuedBytes'])(
    'that exceeds %s of a transport without sendLimits is logged, and makes the leader unhealthy',
    async (option) => {
      const cluster = await start({ limits: () => ({ [option]: LIMIT }), hidesLimits: true });
      await cluster.propose('1', [LIMIT]);
      await cluster.clock.advance(7000);
      const lines = cluster.logged('message_too_large');
      expect(lines[0]).toEqual(tooLarge(option, '1'));
      expect(lines.length).toBeLessThan(12);
      expect(cluster.node('1').status()).toMatchObject({ role: 'leader', healthy: false, replicationStalled: true });
    },
  );
});

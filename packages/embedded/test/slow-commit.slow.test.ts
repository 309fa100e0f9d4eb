import { type CallHandler, type Clock, seededRandom, startNode } from '@raft/core';
import { KvClient, kvService, KvStateMachine } from '@raft/kv';
import { memoryStorage } from '@raft/storage-memory';
import { memoryNetwork } from '@raft/transport-memory';
import { expect, it, onTestFinished, vi } from 'vitest';
import { virtualClock } from '../../../tests/support/virtual-clock.js';
import { watch } from '../../kv/test/support/outcome.js';
import { localAddress, localConnector } from '../src/local-connector.js';

/** An embedded client on a follower, with a round trip of 150 ms. */
async function start() {
  const time = virtualClock();
  const clock: Clock = { ...time, defer: (task) => void time.setTimer(time.now(), task) };
  const network = memoryNetwork({ clock, faults: { delayMs: { min: 75, max: 75 } } });
  const bootstrap = { 1: '1', 2: '2', 3: '3' };
  const handlers = new Map<string, CallHandler>();
  const starting = Object.keys(bootstrap).map((id) =>
    startNode({
      id,
      clock,
      bootstrap,
      random: seededRandom(Number(id)),
      storage: memoryStorage(),
      transport: network.transport({ nodeId: id, address: id }),
      stateMachine: new KvStateMachine(),
      service: (node) => handlers.set(id, kvService(node)).get(id)!,
    }),
  );
  await time.advance(3000);
  const nodes = await Promise.all(starting);
  const { id } = nodes.map((node) => node.status()).find(({ role }) => role === 'follower')!;
  const connector = localConnector(handlers.get(id)!, clock);
  const kv = new KvClient({ peers: [localAddress], connector, clock, refreshMs: 0, random: seededRandom(1) });
  onTestFinished(async () => {
    kv.close();
    await Promise.all([time.advance(1000), ...nodes.map((node) => node.stop())]);
  });
  return { time, clock, network, nodes, id, kv, connector };
}

it('appends a write once while the follower is slow to learn of its commit', async () => {
  const { time, network, nodes, id, kv } = await start();
  const first = watch(kv.set('k', 'first'));
  await time.advance(3000);
  const unblock = network.block(
    (message) => message.to === id && message.type === 'appendEntries' && message.entries.length > 0,
  );
  const second = watch(kv.set('k', 'second'));
  await time.advance(4000);
  unblock();
  await time.advance(900);
  expect(second.value).toEqual({ revision: first.value!.revision + 1 });
  expect(Math.max(...nodes.map((node) => node.status().lastIndex))).toBe(first.value!.revision + 1);
});

it('reports that a write was not applied if no leader was known', async () => {
  const { time, network, id, kv } = await start();
  watch(kv.set('k', 'first'));
  await time.advance(3000);
  network.isolate(id);
  await time.advance(5000);
  const write = watch(kv.set('k', 'second'));
  await time.advance(5000);
  expect(write.error).toMatchObject({ code: 'RAFT_TIMEOUT', message: expect.stringContaining('leader') });
});

it('retries only its own node after it has listed the members', async () => {
  const { time, network, id, kv, connector } = await start();
  const members = watch(kv.members());
  await time.advance(3000);
  expect(Object.keys(members.value!.addresses)).toHaveLength(3);
  const connect = vi.spyOn(connector, 'connect');
  network.isolate(id);
  const write = watch(kv.set('k', 'v'));
  await time.advance(5000);
  expect([write.code, connect.mock.calls]).toEqual(['RAFT_TIMEOUT', []]);
});

it('gets and keeps a lock on a follower when a commit takes longer than a tenth of the TTL', async () => {
  const { time, clock, kv } = await start();
  const job = () => new Promise((resolve) => clock.setTimer(clock.now() + 4000, () => resolve('kept')));
  const call = watch(kv.withLock('l', job, { ttlMs: 2000 }));
  await time.advance(8000);
  expect(call.value).toBe('kept');
});

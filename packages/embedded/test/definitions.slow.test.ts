import { defineStateMachine } from '@raft/core';
import { expect, it } from 'vitest';
import { skipStalls } from '../../../tests/support/stall-free-clock.js';
import { joinCluster } from '../src/index.js';
import { freePeers, start, temporaryDirectory } from './support.js';

skipStalls();

const block = () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20);
/** With logged commands, the state keeps the very objects that `item` returns. */
const listOf = (item: () => unknown) =>
  defineStateMachine({
    replicate: 'commands',
    initial: [] as unknown[],
    commands: { add: (list) => list.push(item()) },
    queries: {},
  });

it("the store's commands continue while the application's state is encoded", async () => {
  let [encoded, isSlow] = [0, true];
  const getPrototypeOf = (target: object) => {
    encoded++;
    if (isSlow) block();
    return Reflect.getPrototypeOf(target);
  };
  const slices = Array.from({ length: 300 }, () => new Proxy({ text: 'x'.repeat(33_000) }, { getPrototypeOf }));
  await using cluster = await joinCluster({
    directory: await temporaryDirectory(),
    logger() {},
    stateMachine: listOf(() => slices),
  });
  await cluster.app.propose(['add']);
  const snapshot = cluster.node.snapshot({ timeoutMs: 60_000 });
  await expect.poll(() => encoded).toBeGreaterThan(0);
  await cluster.kv.set('key', 'value');
  const command = cluster.app.propose(['add']);
  await expect.poll(() => cluster.node.status().commitIndex - cluster.node.status().appliedIndex).toBeGreaterThan(0);
  expect(encoded).toBeLessThan(slices.length);
  isSlow = false;
  expect(await command).toBe(2);
  await snapshot;
});

it('a clean stop applies the commands that wait for an encoding', async () => {
  const getPrototypeOf = (target: object) => (block(), Reflect.getPrototypeOf(target));
  const slices = Array.from({ length: 50 }, () => new Proxy({ text: 'x'.repeat(33_000) }, { getPrototypeOf }));
  await using cluster = await joinCluster({
    directory: await temporaryDirectory(),
    logger() {},
    stateMachine: listOf(() => slices),
  });
  const { app, node } = cluster;
  await app.propose(['add']);
  const { lastIndex } = node.status();
  void Promise.allSettled([node.snapshot(), app.propose(['add'], { timeoutMs: 3000 })]);
  await expect.poll(() => node.status().commitIndex).toBeGreaterThan(lastIndex);
  await node.stop();
  expect(node.status().snapshotIndex).toBe(node.status().lastIndex);
});

it("a check compares the values of the application's state", async () => {
  const peers = await freePeers(2);
  const constant = { price: 1 };
  let price = 1;
  const join = async (id: string, item: () => unknown) =>
    joinCluster({ id, peers, directory: await temporaryDirectory(), logger() {}, stateMachine: listOf(item) });
  await using sharing = await join('1', () => constant);
  await using copying = await join('2', () => ({ price }));
  for (price of [1, 1, 2]) {
    await copying.app.propose(['add'], { timeoutMs: 30_000 });
    expect((await sharing.node.check()).ok).toBe(price === 1);
  }
});

it('the first call of a sole founder succeeds with long election timeouts', async () => {
  const { kv } = await start({ id: '1', peers: await freePeers(1), electionTimeoutMs: { min: 2000, max: 5000 } });
  expect(await kv.increment('calls')).toMatchObject({ value: 1 });
});

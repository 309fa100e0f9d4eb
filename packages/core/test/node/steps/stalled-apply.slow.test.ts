import { afterEach, expect, test } from 'vitest';
import type { NodeId } from '../../../src/index.js';
import { testCluster } from '../support/cluster.js';
import type { Member, Options, TestCluster } from '../support/cluster.js';
import { watch } from '../support/outcome.js';
import { recorder } from '../support/recorder.js';

/** The maximum election timeout of the test cluster. */
const TIMEOUT_MS = 400;

let cluster: TestCluster;
afterEach(() => cluster.end());

const leaders = (): NodeId[] => cluster.members.filter((one) => statusOf(one.id).role === 'leader').map(({ id }) => id);
const statusOf = (id: NodeId): ReturnType<Member['node']['status']> => cluster.member(id).node.status();
const warnings = (id: NodeId): string[] =>
  cluster.member(id).log.flatMap(({ level, message }) => (level === 'warn' ? [message] : []));

/** Creates a cluster in which `apply` and `restore` hang on the nodes in `ids` until the result is called. */
function hangOn(ids: readonly NodeId[], options: (id: NodeId) => Partial<Options> = () => ({})): () => void {
  let resume = (): void => {};
  const resumed = new Promise<void>((resolve) => (resume = resolve));
  cluster = testCluster({
    options(id) {
      if (!ids.includes(id)) return options(id);
      const machine = recorder(() => resumed);
      const restore: typeof machine.restore = (chunks) => resumed.then(() => machine.restore(chunks));
      return { stateMachine: { ...machine, restore }, ...options(id) };
    },
  });
  return resume;
}

test.for([false, true])(
  'a leader whose apply hangs warns, is replaced, and recovers (quiesce: %s)',
  async (quiesce) => {
    const resume = hangOn(['1'], () => ({ quiesce }));
    const { node, log } = await cluster.elect();
    const outcome = watch(node.propose('a', { timeoutMs: 60_000 }));
    await cluster.clock.advance(TIMEOUT_MS - 1);
    expect(node.status()).toMatchObject({ role: 'leader', healthy: true });
    await cluster.clock.advance(100);
    expect(node.status()).toMatchObject({ role: 'follower', healthy: false, leaderId: '2' });
    await cluster.clock.advance(10 * TIMEOUT_MS);
    expect(warnings('1')).toEqual([expect.stringContaining('the state machine is stalled after index 2')]);

    resume();
    await cluster.clock.settle();
    expect(outcome.end).toBe('done');
    expect(node.status().healthy).toBe(true);
    expect(log.at(-1)).toEqual({ level: 'info', message: 'the state machine is applying entries again' });
  },
);

test('a node whose apply hangs lets a healthy voter win the election', async () => {
  hangOn(['2']);
  const first = await cluster.elect();
  watch(first.node.propose('a'));
  await cluster.clock.advance(2 * TIMEOUT_MS);
  const roles: string[] = [];
  cluster.member('2').node.on('role', ({ role }) => roles.push(role));
  await first.node.stop();
  await cluster.clock.advance(10 * TIMEOUT_MS);
  expect(leaders()).toEqual(['3']);
  expect(new Set(roles)).toEqual(new Set(['follower']));
});

test('a node whose apply hangs does not become leader, by priority or on request, until it resumes', async () => {
  const resume = hangOn(['2'], (id) => ({ priority: id === '2' ? 2 : 1 }));
  const first = await cluster.elect();
  watch(first.node.propose('a'));
  await cluster.clock.advance(10 * TIMEOUT_MS);
  const transfer = watch(first.node.transferLeadership('2'));
  await cluster.clock.advance(2 * TIMEOUT_MS);
  expect(transfer.error).toMatchObject({ name: 'TransferError' });
  expect(first.node.status()).toMatchObject({ role: 'leader', term: 2 });
  resume();
  await cluster.clock.advance(3 * TIMEOUT_MS);
  expect(leaders()).toEqual(['2']);
});

test('a leader whose apply hangs finds the healthy voter among those that report priority 0', async () => {
  hangOn(['1', '2'], (id) => ({ priority: id === '3' ? 0 : 1 }));
  const first = await cluster.elect();
  watch(first.node.propose('a'));
  await cluster.clock.advance(15 * TIMEOUT_MS);
  expect(leaders()).toEqual(['3']);
});

test('a quiescent leader whose apply hangs keeps looking for a successor', async () => {
  hangOn(['1'], (id) => ({ quiesce: true, priority: id === '1' ? 1 : 0 }));
  const first = await cluster.elect();
  watch(first.node.propose('a'));
  await cluster.clock.advance(7 * TIMEOUT_MS);
  expect(leaders()).toEqual(['2']);
});

test('an apply that is slow on every node causes no election', async () => {
  cluster = testCluster({
    options: (id, clock) => ({
      // The nodes differ a little, so their batches drift apart.
      stateMachine: recorder(
        () => new Promise((resolve) => clock.setTimer(clock.now() + 700 + 90 * Number(id), () => resolve())),
      ),
    }),
  });
  const { node } = await cluster.elect();
  const outcomes = [];
  for (let i = 0; i < 50; i++) {
    outcomes.push(watch(node.propose(`c${i}`)));
    await cluster.clock.advance(30);
  }
  await cluster.clock.advance(3000);
  expect(new Set(outcomes.map(({ end }) => end))).toEqual(new Set(['done']));
  expect(node.status()).toMatchObject({ role: 'leader', term: 2, healthy: true });
});

test('a cluster in which every apply is stalled keeps its leader, and replaces one that stops', async () => {
  hangOn(['1', '2', '3']);
  const first = await cluster.elect();
  watch(first.node.propose('a'));
  await cluster.clock.advance(20 * TIMEOUT_MS);
  expect(first.node.status()).toMatchObject({ role: 'leader', term: 2, healthy: false });
  await first.node.stop();
  await cluster.clock.advance(6 * TIMEOUT_MS);
  expect(leaders()).toHaveLength(1);
});

test('a follower whose restore hangs warns and is unhealthy until the restore ends', async () => {
  const resume = hangOn(['3'], () => ({ retainedEntries: 0 }));
  const { node } = await cluster.elect();
  cluster.network.isolate('3');
  watch(node.propose('a'));
  await cluster.clock.settle();
  watch(node.snapshot());
  await cluster.clock.advance(100);
  cluster.network.heal();
  await cluster.clock.advance(3 * TIMEOUT_MS);
  expect(statusOf('3')).toMatchObject({ healthy: false, appliedIndex: 2 });
  expect(warnings('3')).toEqual([expect.stringContaining('the state machine is stalled')]);
  resume();
  await cluster.clock.settle();
  expect(statusOf('3')).toMatchObject({ healthy: true, appliedIndex: 3 });
});

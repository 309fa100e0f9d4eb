import { afterEach, describe, expect, test } from 'vitest';
import { isBulk } from '../../../src/internal.js';
import type { Message, NodeId } from '../../../src/index.js';
import { testCluster } from '../support/cluster.js';
import type { ClusterOptions, Member, TestCluster } from '../support/cluster.js';
import { pass, start } from '../support/groups.js';
import { watch } from '../support/outcome.js';

/** Half of the minimum election timeout. */
const SOON_MS = 100;

describe('a leader that stops', () => {
  let cluster: TestCluster;
  afterEach(() => cluster.end());

  function elect(options?: ClusterOptions): Promise<Member> {
    cluster = testCluster({ namesSuccessors: true, ...options });
    return cluster.elect();
  }

  const leaders = (): NodeId[] =>
    cluster.members.filter(({ node }) => node.status().role === 'leader').map(({ id }) => id);
  const told = ({ sends }: Member): NodeId[] =>
    sends.flat().flatMap(({ type, to }) => (type === 'timeoutNow' ? [to] : []));

  test.each([false, true])('is replaced without an election timeout (quiesce: %s)', async (quiesce) => {
    const { node } = await elect({ options: { quiesce } });
    await cluster.clock.advance(1000);
    await node.stop();
    await cluster.clock.advance(SOON_MS);
    expect(leaders()).toEqual(['2']);
  });

  test('names the voter with the highest priority', async () => {
    const priorities: Record<NodeId, number> = { 1: 5, 2: 0, 3: 1, 4: 3, 5: 2 };
    const { node } = await elect({ ids: Object.keys(priorities), options: (id) => ({ priority: priorities[id]! }) });
    await node.stop();
    await cluster.clock.advance(SOON_MS);
    expect(leaders()).toEqual(['4']);
  });

  test('is replaced while entries are in flight, which small messages can overtake', async () => {
    const send = (group: string, messages: readonly Message[]): void => {
      for (const message of messages) {
        const delayMs = !isBulk(message) ? 0 : message.to === '2' ? 20 : 10;
        cluster.clock.setTimer(cluster.clock.now() + delayMs, () => cluster.transport('1').send(group, [message]));
      }
    };
    const { node } = await elect({ transport: (id) => (id === '1' ? { send } : {}) });
    watch(node.propose('a'));
    await cluster.clock.advance(12);
    watch(node.propose('b'));
    await cluster.clock.advance(9);
    watch(node.propose('c'));
    await cluster.clock.settle();
    await node.stop();
    await cluster.clock.advance(SOON_MS);
    expect(leaders()).toEqual(['2']);
    expect(cluster.member('2').machine.applied.map(({ command }) => command)).toEqual(['a', 'b', 'c']);
  });

  test('passes over a preferred voter whose log would lose the election', async () => {
    const { node } = await elect({ options: (id) => ({ priority: id === '3' ? 1 : 2, maxInflightMessages: 1 }) });
    const unblock = cluster.network.block(({ from }) => from === '2');
    for (const text of ['a', 'b']) await Promise.all([node.propose(text), cluster.clock.settle()]);
    unblock();
    await node.stop();
    await cluster.clock.settle();
    expect(leaders()).toEqual(['3']);
  });

  describe('with a voter of priority 0', () => {
    const ROUND_TRIP_MS = 10;
    let sent: Message[] = [];

    // Finish any transfer, and deliver the delayed messages.
    afterEach(async () => {
      for (const { node } of cluster.members) watch(node.stop());
      await cluster.clock.advance(1000);
    });

    /** Node 3 has priority 0. Node 2 is `behind` entries behind, and receives one per round trip. */
    async function lagging(behind: number, ids = ['1', '2', '3']): Promise<Member> {
      const send = (group: string, messages: readonly Message[]): void => {
        sent.push(...messages);
        for (const message of messages) {
          const delayMs = message.to === '2' && isBulk(message) ? ROUND_TRIP_MS : 0;
          cluster.clock.setTimer(cluster.clock.now() + delayMs, () => cluster.transport('1').send(group, [message]));
        }
      };
      const leader = await elect({
        ids,
        options: (id) => ({ priority: id < '3' ? 1 : 0, maxInflightMessages: 1, maxMessageBytes: 1024 }),
        transport: (id) => (id === '1' ? { send } : {}),
      });
      for (let count = 0; count < behind; count++) watch(leader.node.propose('a'.repeat(1000)));
      await cluster.clock.advance(1);
      return leader;
    }

    /** The leader cannot tell a voter that is unable to campaign from one that is configured with priority 0. */
    const ignoreTimeoutNow = (id: NodeId): unknown =>
      cluster.network.block(({ type, to }) => type === 'timeoutNow' && to === id);

    test('names that voter if the other one would lose the election', async () => {
      const { node } = await lagging(100);
      await node.stop();
      await cluster.clock.advance(SOON_MS);
      expect(leaders()).toEqual(['3']);
    });

    test('names the other voter if its missing entries are in flight', async () => {
      const { node } = await lagging(1);
      await node.stop();
      await cluster.clock.advance(SOON_MS);
      expect(leaders()).toEqual(['2']);
    });

    test('names the other voter if a probe with its missing entries is in flight', async () => {
      const { node } = await lagging(0);
      const unblock = cluster.network.block(({ to }) => to === '2');
      watch(node.propose('a'));
      await cluster.clock.advance(2 * ROUND_TRIP_MS);
      unblock();
      sent = [];
      const isProbe = (one: Message): boolean => one.type === 'appendEntries' && one.entries.length > 0;
      await cluster.clock.until(() => sent.some(isProbe), 'the leader resends the entry');
      await node.stop();
      await cluster.clock.advance(SOON_MS);
      expect(leaders()).toEqual(['2']);
    });

    test('names a lagging voter that a majority would vote for', async () => {
      const { node } = await lagging(0, ['1', '2', '3', '4', '5']);
      const unblock = cluster.network.block(({ to }) => to === '4' || to === '5');
      for (let count = 0; count < 5; count++) watch(node.propose('a'.repeat(1000)));
      await cluster.clock.advance(1);
      unblock();
      await node.stop();
      await cluster.clock.advance(SOON_MS);
      expect(leaders()).toEqual(['2']);
    });

    test('names that voter after its own removal', async () => {
      const { node } = await lagging(0, ['1', '2', '3', '4']);
      for (let count = 0; count < 100; count++) watch(node.propose('a'.repeat(1000)));
      await cluster.clock.advance(1);
      watch(node.changeMembership({ remove: ['1'] }));
      await cluster.clock.advance(SOON_MS);
      expect(leaders()).toEqual(['3']);
    });

    test('hands its jobs to that voter within an election timeout', async () => {
      const { node } = await lagging(100);
      node.whileLeader(
        ({ signal }) => new Promise<void>((resolve) => signal.addEventListener('abort', () => resolve())),
      );
      await cluster.clock.advance(10);
      watch(node.stop());
      await cluster.clock.advance(1.5 * SOON_MS);
      expect(leaders()).toEqual(['3']);
    });

    test.each([
      ['that voter if the other one is far behind', 100, '3'],
      ['the other voter if it catches up soon', 5, '2'],
    ])('transfers leadership to %s', async (_name, behind, expected) => {
      const { node } = await lagging(behind);
      const transfer = watch(node.transferLeadership());
      await cluster.clock.advance(1.5 * SOON_MS);
      expect([leaders(), transfer.error]).toEqual([[expected], undefined]);
    });

    test('still transfers leadership to the lagging voter if the other one cannot campaign', async () => {
      const { node } = await lagging(25);
      ignoreTimeoutNow('3');
      const transfer = watch(node.transferLeadership());
      await cluster.clock.advance(350);
      expect([leaders(), transfer.error]).toEqual([['2'], undefined]);
    });

    test('never replaces a target that the caller has named', async () => {
      const { node } = await lagging(100);
      watch(node.transferLeadership('2'));
      await cluster.clock.advance(500);
      expect(leaders()).toEqual(['1']);
    });
  });

  test('names no rival to the target of a transfer', async () => {
    const leader = await elect();
    cluster.network.block(({ type }) => type === 'timeoutNow');
    watch(leader.node.transferLeadership('3'));
    await cluster.clock.settle();
    await leader.node.stop();
    expect(told(leader)).toEqual(['3', '3']);
  });

  test('names no successor if the others are not a majority', async () => {
    const leader = await elect();
    cluster.network.isolate('3');
    await cluster.clock.settle();
    await leader.node.stop();
    expect(told(leader)).toEqual([]);
  });

  test('serves no lease read once it has named a successor', async () => {
    const { node } = await elect();
    await Promise.all([node.read('all', { level: 'lease' }), cluster.clock.settle()]);
    const before = watch(node.read('all', { level: 'lease' }));
    const stopped = node.stop();
    const after = watch(node.read('all', { level: 'lease' }));
    await Promise.all([stopped, cluster.clock.settle()]);
    expect([before.error, after.error]).toMatchObject([{ code: 'RAFT_NODE_STOPPED' }, { code: 'RAFT_NODE_STOPPED' }]);
  });

  test('names no successor if it fails while a job is running', async () => {
    const leader = await elect();
    leader.machine.apply = () => {
      throw new Error('out of memory');
    };
    let isRunning = false;
    leader.node.whileLeader(() => new Promise(() => (isRunning = true)));
    await cluster.clock.advance(SOON_MS);
    watch(leader.node.propose('a'));
    await cluster.clock.settle();
    expect([isRunning, leader.node.status().state, told(leader)]).toEqual([true, 'stopped', []]);
  });

  test('loses nothing when the whole cluster stops with it', async () => {
    const { node } = await elect();
    await Promise.all([node.propose('a'), cluster.clock.settle()]);
    for (const member of cluster.members) await Promise.all([member.node.stop(), cluster.clock.turn()]);
    expect(cluster.members.flatMap(({ log }) => log.filter(({ level }) => level === 'error'))).toEqual([]);
    for (const { id } of cluster.members) await (await cluster.recreate(id)).node.start();
    const read = watch(cluster.member('3').node.read('all'));
    await cluster.clock.advance(2000);
    expect(read.value).toEqual(['a']);
  });
});

test('a process that stops many leaders names only as many successors as may campaign together', async () => {
  const { clock, nodes } = await start(80, (id) => ({ random: () => (Number(id) - 1) / 3 }));
  const led = (): number => nodes.flat().filter((node) => node.status().role === 'leader').length;
  await Promise.all(nodes.map(([first]) => first!.stop()));
  await pass(clock, SOON_MS);
  expect(led()).toBe(64);
  await pass(clock, 1000);
  expect(led()).toBe(80);
});

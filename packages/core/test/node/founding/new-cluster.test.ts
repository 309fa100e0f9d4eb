import { memoryStorage } from '@raft/storage-memory';
import { afterEach, describe, expect, test } from 'vitest';
import type { CommandVersions, NodeId } from '../../../src/index.js';
import { testCluster } from '../support/cluster.js';
import type { Member, TestCluster } from '../support/cluster.js';
import { watch } from '../support/outcome.js';
import { tappedStorage } from '../support/tapped-storage.js';

let cluster: TestCluster;
afterEach(() => cluster.end());

const upTo = (latest: number): { readonly commandVersions: CommandVersions<string> } => ({
  commandVersions: { latest, of: (command) => Number(command === 'new') },
});

const storage = (): Member['storage'] => tappedStorage(memoryStorage(), { hasIdentity: true });

async function start(...ids: NodeId[]): Promise<void> {
  for (const id of ids) await cluster.transport(id).start();
  for (const id of ids) await cluster.member(id).node.start();
}

/** Starts three members, and stops the third once node 1 has bootstrapped the cluster but before any election. */
async function loseThird(thirdVersion: number): Promise<void> {
  cluster = testCluster({ options: (id) => upTo(id === '3' ? thirdVersion : 1), storage });
  await start('1', '2', '3');
  await cluster.clock.until(() => cluster.member('1').node.status().lastIndex > 0, 'node 1 bootstraps');
  await cluster.member('3').node.stop();
  expect(cluster.member('1').node.status().term).toBe(1);
}

async function proposeNew(id: NodeId): Promise<string> {
  const outcome = watch(cluster.member(id).node.propose('new', { timeoutMs: 5000 }));
  await cluster.clock.advance(2000);
  return outcome.error instanceof Error ? outcome.error.message : outcome.end;
}

describe('a new cluster that loses a member before its first election', () => {
  test.each(['1', '2'])('accepts a command of the version that all members reported, on node %s', async (id) => {
    await loseThird(1);
    expect(await proposeNew(id)).toBe('done');
    const back = await cluster.recreate('3');
    await back.node.start();
    await cluster.clock.advance(1000);
    expect(back.machine.applied.map(({ command }) => command)).toEqual(['new']);
  });

  test('accepts it if the leader has never heard from the lost member itself', async () => {
    cluster = testCluster({ options: upTo(1) });
    await start('1', '3');
    await cluster.clock.advance(1000);
    await cluster.member('3').node.stop();
    await start('2');
    await cluster.clock.until(() => cluster.member('1').node.status().lastIndex > 0, 'node 1 bootstraps');
    await cluster.clock.until(() => cluster.member('2').node.status().lastIndex > 0, 'node 2 bootstraps');
    watch(cluster.member('1').node.transferLeadership('2'));
    await cluster.clock.until(() => cluster.member('2').node.status().role === 'leader', 'node 2 leads');
    expect(cluster.member('2').node.status().commandVersion).toBe(0);
    expect(await proposeNew('2')).toBe('done');
  });

  test('stays at version 0 if the lost member supports no more', async () => {
    await loseThird(0);
    expect(await proposeNew('1')).toMatch(/: node 3 supports only version 0 \(/);
    expect(cluster.member('1').node.status().commandVersion).toBe(0);
  });

  test('stays at version 0 if the member comes back with an earlier release just after the election', async () => {
    await loseThird(1);
    await cluster.clock.until(() => cluster.member('1').node.status().commitIndex > 1, 'node 1 leads');
    await cluster.clock.advance(100);
    const old = await cluster.recreate('3', upTo(0));
    await old.node.start();
    await cluster.clock.advance(2000);
    expect(cluster.members.map(({ node }) => [node.status().state, node.status().commandVersion])).toEqual([
      ['running', 0],
      ['running', 0],
      ['running', 0],
    ]);
  });
});

test('the leader and its followers name the member whose version is unknown', async () => {
  cluster = testCluster({ options: { ...upTo(1), isNew: true }, storage });
  await start('1', '2');
  await cluster.clock.advance(5000);
  for (const id of ['1', '2']) {
    expect(await proposeNew(id)).toBe(
      'the command has version 1, but the cluster is still at version 0: the leader has not heard from node 3, so its version is unknown (start it, or remove it)',
    );
  }
});

test('logs a new cluster, but not a restart, a join or a return with empty storage', async () => {
  const hasFormed = ({ log }: Member): boolean => log.some(({ message }) => message.startsWith('formed a new cluster'));
  cluster = testCluster();
  await cluster.elect();
  expect(hasFormed(cluster.member('1'))).toBe(true);
  const restarted = await cluster.recreate('2');
  await restarted.node.start();
  const wiped = await cluster.recreate('3', {}, tappedStorage());
  await wiped.node.start();
  const joined = await cluster.join('4');
  watch(cluster.member('1').node.changeMembership({ learners: ['4'] }));
  await cluster.clock.advance(3000);
  expect([restarted, wiped, joined].map(hasFormed)).toEqual([false, false, false]);
});

test('a wiped voter awaits readmission from when it has caught up until it is a full voter again', async () => {
  cluster = testCluster({ storage });
  const { node: leader } = await cluster.elect();
  const { node } = await cluster.recreate('3', {}, storage());
  const seen: string[] = [];
  node.on('membership', () => {
    const { awaitsReadmission, membership } = node.status();
    const role = membership.outgoing.length > 0 ? 'joint' : membership.voters.includes('3') ? 'voter' : 'learner';
    if (membership.index > 1) seen.push(`${role} ${awaitsReadmission}`);
  });
  await node.start();
  await cluster.clock.advance(3000);
  expect(seen.slice(-3)).toEqual(['learner true', 'joint true', 'voter false']);
  expect(seen.slice(0, -1).filter((each) => each.endsWith('false'))).toEqual([]);
  expect(leader.status().awaitsReadmission).toBe(false);
});

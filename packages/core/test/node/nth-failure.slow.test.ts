import { afterEach, expect, test } from 'vitest';
import { StorageError } from '../../src/index.js';
import { testCluster } from './support/cluster.js';
import type { Member, TestCluster } from './support/cluster.js';
import { Ledger } from './support/ledger.js';
import type { TappedStorage } from './support/tapped-storage.js';

let cluster: TestCluster;
afterEach(() => cluster.end());

const broken = new StorageError('RAFT_STORAGE_IO', 'EIO');
const mostCalls = 200;

/** Makes the nth call of one storage method fail. Returns a function that reports whether that call was made. */
type Fault = (storage: TappedStorage, n: number) => () => boolean;

const faults: Record<string, Fault> = {
  append: (storage, n) => {
    storage.failAppend = (call) => (call === n ? broken : undefined);
    return () => storage.appends.length >= n;
  },
  'log read': (storage, n) => {
    storage.failRead = () => (storage.reads.length === n ? broken : undefined);
    return () => storage.reads.length >= n;
  },
};

const leader = (): Member | undefined => cluster.members.find((member) => member.node.status().role === 'leader');

/** Exercises the storage with an election, writes, reads and a follower restart. */
async function live(ledger: Ledger): Promise<void> {
  for (const { id, node } of cluster.members) {
    await cluster.transport(id).start();
    await node.start().catch(() => 'its storage has failed');
  }
  await cluster.clock.advance(1000);
  for (let round = 0; round < 3; round++) {
    for (const { node } of cluster.members) ledger.propose(node);
    for (const { node } of cluster.members) ledger.read(node);
    await cluster.clock.advance(10);
  }
  const again = await cluster.recreate('3');
  await again.node.start();
  for (const { node } of cluster.members) ledger.propose(node);
  await cluster.clock.advance(6000);
}

for (const [kind, fault] of Object.entries(faults)) {
  test(`a failure of any ${kind} stops that node, every call ends with a correct outcome, and the other nodes continue`, async () => {
    let failures = 0;
    for (let n = 1; n <= mostCalls; n++) {
      cluster = testCluster({ options: { cacheBytes: 1, maxMessageBytes: 1 } });
      const first = cluster.member('1');
      const hasFailed = fault(first.storage, n);
      const ledger = new Ledger();
      await live(ledger);
      // The run made fewer than n calls, so every call has been tested.
      if (!hasFailed()) break;

      failures++;
      expect([n, first.node.status().state, first.storage.isOpen]).toEqual([n, 'stopped', false]);
      ledger.propose(leader()?.node ?? first.node);
      await cluster.clock.advance(1000);
      const logs = ['2', '3'].map((id) => cluster.member(id).machine.applied.map((entry) => entry.command));
      expect(logs[1]).toEqual(logs[0]);
      expect([n, ledger.problems(logs[0] ?? [])]).toEqual([n, []]);
      expect(logs[0]?.at(-1)).toBe(ledger.writes.at(-1)?.text);
      await cluster.end();
    }
    expect(failures).toBeGreaterThan(kind === 'append' ? 5 : 2);
    expect(failures).toBeLessThan(mostCalls);
  });
}

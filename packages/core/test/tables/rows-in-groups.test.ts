import { expect, test } from 'vitest';
import { defineTables, table } from '../../src/index.js';
import { make, pass } from '../node/support/groups.js';
import { watch } from '../node/support/outcome.js';

const counters = defineTables({
  version: 1,
  replicate: 'rows',
  tables: { counters: table<{ count: number; resetAt?: number }>() },
  commands: {
    add: (db, amount: number) => ((db.counters.get('a') ?? db.counters.set('a', { count: 0 })).count += amount),
    resetAfter(db, ms: number) {
      db.counters.get('a')!.resetAt = this.now + ms;
    },
  },
  queries: { count: (db) => db.counters.get('a')?.count ?? 0 },
  alarms: { counters: { at: (row) => row.resetAt, run: (db, _row, key) => void db.counters.delete(key) } },
});

test("groups that share a definition with replicate: 'rows' keep their own rows, and become quiescent", async () => {
  const options = { stateMachine: counters as never, autoCheck: false, logger() {} };
  const { clock, crash, network, nodes } = make(4, () => options);
  async function run<T>(calls: Promise<T>[]): Promise<T[]> {
    const all = Promise.all(calls);
    const outcome = watch(all);
    await clock.until(() => outcome.end !== 'hanging', 'the calls end');
    return all;
  }
  const propose = (member: number, command: (group: number) => unknown[]) =>
    run(nodes.map((members, group) => members[member]!.propose(command(group) as never)));
  async function expectSilence(): Promise<void> {
    await pass(clock, 2000);
    const { sent } = network.stats;
    await pass(clock, 2000);
    expect(network.stats.sent).toBe(sent);
  }
  await run(nodes.flat().map((node) => node.start()));

  for (const member of [0, 1, 2]) {
    await expectSilence();
    expect(await propose(member, (group) => ['add', group])).toEqual(nodes.map((_, group) => (member + 1) * group));
  }
  await propose(0, () => ['resetAfter', 6000]);
  await expectSilence();
  await pass(clock, 2000);
  await expectSilence();
  const counts = nodes.flat().map((node) => node.read(['count'] as never, { level: 'local' }));
  expect(new Set(await run(counts))).toEqual(new Set([0]));

  await crash('1');
  expect(await propose(1, () => ['add', 5])).toEqual([5, 5, 5, 5]);
});

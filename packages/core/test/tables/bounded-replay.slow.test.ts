import { expect, test } from 'vitest';
import { table } from '../../src/index.js';
import { startRows } from './rows/support.js';
import { scripted } from './support.js';
import type { Db } from './support.js';

const ROWS = 2500;
const update = (db: Db): void => {
  for (let n = 0; n < ROWS; n++) db.a.set(`${n}`, { n: (db.a.get(`${n}`)?.n ?? 0) + 1 });
};

test.each(['commands', 'rows'])(
  'with %s, sustained writes get a snapshot per 100,000 rows, and a lagging member still catches up from the log',
  async (replicate) => {
    const release = scripted({ replicate, tables: { a: table() } });
    const t = await startRows(release, ['1', '2', '3'], { autoCheck: false });
    const [leader, [, lagging]] = [t.leader(), t.followers()];
    await t.propose(leader, update);
    await t.run(t.node(leader).snapshot());
    await t.stop(lagging);
    const node = t.node(leader);
    const indexes: number[] = [];
    let longestReplay = 0;
    for (let second = 0; second < 90; second++) {
      await t.propose(leader, update);
      indexes.push(node.status().appliedIndex);
      longestReplay = Math.max(longestReplay, indexes.filter((index) => index > node.status().snapshotIndex).length);
      await t.clock.advance(1000);
    }
    const early = t.logged('snapshot').filter(({ id, message }) => id === leader && message.includes('early'));
    expect(early).toHaveLength(2);
    expect(longestReplay * ROWS).toBeLessThanOrEqual(100_000);

    await t.restart(lagging, release);
    expect(await t.read(lagging, (db) => db.a.get('1').n)).toBe(91);
    expect(t.logged('snapshot').filter(({ message }) => message.includes('installed'))).toEqual([]);
  },
);

test('next to large rows, which each snapshot encodes again, a snapshot waits for more writes', async () => {
  const t = await startRows(scripted({ tables: { a: table(), b: table() } }), ['1'], { autoCheck: false });
  // 16 MB need 125,000 writes.
  for (const key of 'abcdefgh') await t.propose('1', (db) => void db.b.set(key, { text: 'x'.repeat(1_999_900) }));
  await t.run(t.node('1').snapshot());
  let writes = 0;
  while (writes < 200_000 && !t.logged('snapshot').some(({ message }) => message.includes('early'))) {
    await t.propose('1', update);
    await t.clock.advance(1000);
    writes += ROWS;
  }
  expect(writes).toBe(125_000);
});

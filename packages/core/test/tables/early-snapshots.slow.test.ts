import { expect, test } from 'vitest';
import { defineObjects, table } from '../../src/index.js';
import { traitsOf } from '../../src/node/machine/traits.js';
import { startRows } from './rows/support.js';
import { script, scripted } from './support.js';

const text = 'x'.repeat(1000);

async function countEarlySnapshots(release: () => object): Promise<number> {
  const fill = script((db) => void Array.from({ length: 2000 }, (_, n) => db.a.set(`${n}`, { text, n })));
  const write = script((db) => void db.a.get('1').n++);
  const t = await startRows(release, ['1']);
  await t.run(t.node('1').propose(fill));
  await t.restart('1', release);
  await t.run(t.node('1').proposeMany(Array.from({ length: 12_000 }, () => write)));
  await t.clock.advance(30_000);
  return t.logged('snapshot').filter(({ message }) => message.includes('early')).length;
}

test.each(['commands', 'rows'])('restored tables above 1 MiB take early snapshots with %s', async (replicate) => {
  expect(await countEarlySnapshots(scripted({ replicate, tables: { a: table() } }))).toBe(1);
});

test('a table reports the size of its large rows, after a snapshot and after a restore', async () => {
  const release = scripted({ tables: { a: table() } });
  const [first, second] = [release(), release()];
  const t = await startRows(() => first, ['1']);
  await t.propose('1', (db) => void [db.a.set('large', { text }), db.a.set('small', { n: 1 })]);
  await t.run(t.node('1').snapshot());
  await t.restart('1', () => second);
  expect([first, second].map((machine) => traitsOf(machine).snapshotCosts!.reencodedBytes!())).toEqual([1011, 1011]);
});

test('a large object, whose snapshot could block, takes none while the version with tables is held', async () => {
  const previous = defineObjects({
    version: 1,
    replicate: 'commands',
    initial: { text: '' },
    commands: { fill: (state) => void (state.text = text.repeat(2000)), write() {} },
    queries: {},
  });
  const split = (a: object) => ({ a });
  const held = scripted({ version: 2, previous, automatic: false, split, tables: { a: table() } });
  const t = await startRows(previous, ['1']);
  await t.run(t.node('1').propose(['fill', 'key']));
  await t.restart('1', held);
  await t.run(t.node('1').proposeMany(Array.from({ length: 12_000 }, () => ['write', 'key'])));
  await t.clock.advance(30_000);
  expect(t.logged('snapshot').filter(({ message }) => message.includes('early'))).toEqual([]);
});

test('tables take none behind a wrapper that replaces the snapshot, which could block', async () => {
  const release = scripted({ tables: { a: table() } });
  function wrapped(): object {
    const machine = release() as { snapshot(): unknown };
    return { ...machine, snapshot: () => machine.snapshot() };
  }
  expect(await countEarlySnapshots(wrapped)).toBe(0);
});

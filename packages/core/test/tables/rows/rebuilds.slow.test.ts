import { expect, test } from 'vitest';
import { table } from '../../../src/index.js';
import { watch } from '../../node/support/outcome.js';
import { keysOf, script, scripted } from '../support.js';
import type { Db, Row } from '../support.js';
import { startRows } from './support.js';
import type { Release } from './support.js';

type IndexFunction = (row: Row) => number[];

const ROWS = 200;
const first = (db: Db) => keysOf(db.a.list({ index: 'n', limit: 2 }));

/** Restarts a member from a snapshot. Its indexes take 4 s to build, during which the clock advances by 2.5 s. */
async function restarted(ids: string[], next = (previous: Release, _slow: IndexFunction) => previous, own = {}) {
  let isSlow = false;
  const id = ids.at(-1)!;
  const slow: IndexFunction = (row) => {
    if (isSlow && t.running() === id) t.block(20);
    return [row.n];
  };
  const release = scripted({ tables: { a: table<Row>().unique('n', slow) } });
  const t = await startRows(release, ids);
  await t.lead('1');
  await t.propose('1', (db) => void Array.from({ length: ROWS }, (_, n) => db.a.set(`k${n}`, { n })));
  await t.run(t.node(id).barrier());
  await t.run(t.node(id).snapshot());
  isSlow = true;
  let started!: ReturnType<typeof watch>;
  await t.restart(id, next(release, slow), { own, start: (call) => void (started = watch(call)) });
  return { ...t, started };
}

test('a restarted member completes a quorum and applies entries, but is not ready until it has its indexes', async () => {
  const t = await restarted(['1', '2']);
  const node = t.node('2');
  expect(node.status().rebuildsIndexes).toBe(true);
  const [barrier, list] = [node.barrier(), node.read(script(first))];
  const outcomes = [t.started, watch(barrier), watch(list)];
  const seen: unknown[] = [];
  node.subscribe(script(first), (keys) => void seen.push(keys));
  await t.propose('1', (db) => [db.a.set('k199', { n: -1 }), db.a.delete('k0')]);
  expect(await t.read('2', (db) => db.a.get('k199'))).toEqual({ n: -1 });
  expect([...outcomes.map(({ end }) => end), seen]).toEqual(['hanging', 'hanging', 'hanging', []]);
  await t.run(barrier);
  expect(node.status().rebuildsIndexes).toBeUndefined();
  expect(await t.run(list)).toEqual(['k199', 'k1']);
  await t.clock.advance(500);
  expect(seen).toEqual([['k199', 'k1']]);
  expect(t.started.end).not.toBe('hanging');
  await t.expectHealthy();
});

test('a member with the highest priority takes over only when it has its indexes', async () => {
  const t = await restarted(['1', '2', '3'], undefined, { priority: 2 });
  await t.clock.until(() => t.node('3').status().role === 'leader', 'it leads', 60_000);
  expect(t.node('3').status().rebuildsIndexes).toBeUndefined();
});

test('a stopping leader hands over to a member that has its indexes', async () => {
  const t = await restarted(['1', '2', '3'], undefined, { priority: 2 });
  await t.stop('1');
  await t.clock.until(() => ['2', '3'].some((id) => t.node(id).status().role === 'leader'), 'another member leads');
  expect([t.leader(), t.node('3').status().rebuildsIndexes]).toEqual(['2', true]);
});

test('a stop during the build fails the start', async () => {
  const t = await restarted(['1', '2']);
  await t.stop('2');
  await t.clock.advance(100);
  expect(t.started.end).toBe('RAFT_NODE_STOPPED');
});

test('a leader enforces a unique index that it is still building', async () => {
  const t = await restarted(['1']);
  expect(t.node('1').status()).toMatchObject({ role: 'leader', rebuildsIndexes: true });
  await expect(t.propose('1', (db) => db.a.set('late', { n: ROWS - 1 }))).rejects.toThrow('unique index');
});

test('the build of a deploy does not make a member unready', async () => {
  const t = await restarted(['1'], (previous, slow) => {
    const tables = { a: table<Row>().index('slow', slow) };
    return scripted({ version: 2, previous, tables, automatic: false, commands: { added() {} } });
  });
  const node = t.node('1');
  await t.clock.until(() => t.started.end !== 'hanging', 'the start ends', 60_000);
  await t.run(node.propose(['added'], { timeoutMs: 60_000 }));
  const list = watch(node.read(script((db) => db.a.list({ index: 'slow', limit: 1 }))));
  await t.run(node.barrier());
  expect([node.status().rebuildsIndexes, list.end]).toEqual([undefined, 'hanging']);
});

import { describe, expect, test, vi } from 'vitest';
import { table } from '../../../src/index.js';
import type { StateMachine } from '../../../src/index.js';
import { amendBackup, BackupCheck, traitsOf } from '../../../src/internal.js';
import type { Db, Row } from '../support.js';
import { add, count, rows, startRows } from './support.js';

const withTables = (...names: string[]) => ({ tables: Object.fromEntries(names.map((name) => [name, table()])) });
// An outbox is empty most of the time.
const [before, after] = [rows(withTables('a', 'outbox')), rows(withTables('a', 'b', 'outbox'))];
const fill = (db: Db) => void [add(db), ...['x', 'y', 'z'].map((key) => db.b.set(key, {}))];

type Cluster = Awaited<ReturnType<typeof startRows>>;

async function chunksOf(stream: AsyncIterable<Uint8Array>): Promise<Uint8Array[]> {
  const chunks: Uint8Array[] = [];
  for await (const chunk of stream) chunks.push(chunk);
  return chunks;
}

const opener = (chunks: Uint8Array[]) =>
  async function* () {
    yield* chunks;
  };

describe('a backup', () => {
  async function backUp({ isRolledBack }: { isRolledBack: boolean }) {
    const t = await startRows(after, ['1']);
    await t.propose('1', fill);
    if (isRolledBack) await t.restart('1', before);
    return { t, chunks: await t.run(chunksOf(t.node('1').backup())) };
  }

  /** Returns the restored count, or why the node has stopped. */
  async function restore(t: Cluster, chunks: Uint8Array[], names: string[]): Promise<unknown> {
    await t.restart('1', rows(withTables(...names)), { isWiped: true, own: { restoreFrom: opener(chunks) } });
    return t.logged('node_failed')[0]?.message ?? t.read('1', count);
  }

  test.each([
    ['the release that took it', true, ['a', 'outbox']],
    ['a later release that adds a table', true, ['a', 'added', 'outbox']],
    ['the release that added the table', true, ['a', 'b', 'outbox']],
    ['the release before the one that took it', false, ['a', 'outbox']],
  ])('with the rows of an added table and an empty table is restored by %s', async (_, isRolledBack, names) => {
    const { t, chunks } = await backUp({ isRolledBack });
    expect(await restore(t, chunks, names)).toBe(1);
    expect(t.node('1').status().tables).toContainEqual(expect.objectContaining({ name: 'b', rows: 3 }));
  });

  test.each([true, false])('is refused by a release that renames a table (rolled back: %s)', async (isRolledBack) => {
    const { t, chunks } = await backUp({ isRolledBack });
    const message = await restore(t, chunks, ['outbox', 'renamed']);
    expect(message).toContain('rows of the table a, which this release lacks, and none of the table renamed');
    expect(message).not.toContain('amend');
  });

  test('without a list of tables is refused until it is amended', async () => {
    const { t } = await backUp({ isRolledBack: false });
    const machine = before() as StateMachine;
    await t.restart('1', () => machine);
    vi.spyOn(traitsOf(machine).rowLog!, 'activeTables').mockReturnValueOnce(undefined as never);
    const chunks = await t.run(chunksOf(t.node('1').backup()));
    expect(await restore(t, chunks, ['a', 'outbox'])).toContain('raft-client backup amend');
    const amended = await chunksOf(amendBackup(opener(chunks), ['a', 'outbox']));
    expect(await restore(await startRows(before, ['1']), amended, ['a', 'outbox'])).toBe(1);
  });

  test('cannot be amended if it lists its tables', async () => {
    const { chunks } = await backUp({ isRolledBack: true });
    const check = new BackupCheck();
    for (const chunk of chunks) check.add(chunk);
    expect(check.describe().tables).toEqual(['a', 'outbox']);
    await expect(chunksOf(amendBackup(opener(chunks), ['renamed']))).rejects.toThrow('already lists its tables');
  });
});

test('the status counts the rows of an unknown table through writes, a restart and a migration', async () => {
  const t = await startRows(before);
  const unknown = () =>
    t
      .node('2')
      .status()
      .tables!.filter(({ isUnknown }) => isUnknown);
  await t.restart('1', after);
  await t.lead('1');
  await t.propose('1', fill);
  await t.propose('1', (db) => void [db.b.set('x', { n: 1 }), db.b.delete('y')]);
  await t.readAll(count);
  const expected = [{ name: 'b', rows: 2, isUnknown: true }];
  expect(unknown()).toEqual(expected);
  await t.deploy(before);
  expect(unknown()).toEqual(expected);
  const v2 = (...names: string[]) =>
    rows({ version: 2, previous: before, migrate: { a: (row: Row) => row, outbox: 'drop' }, ...withTables(...names) });
  await t.propose('1', (db) => void (db as Row).outbox.set('x', {}));
  await t.deploy(v2('a'));
  expect(t.node('2').status().stateMachineVersion?.active).toBe(2);
  expect(unknown()).toEqual(expected);
  await t.restart('1', v2('a', 'b'));
  await t.lead('1');
  await t.propose('1', (db) => void [db.b.delete('x'), db.b.delete('z')]);
  await t.readAll(count);
  expect(unknown()).toEqual([]);
});

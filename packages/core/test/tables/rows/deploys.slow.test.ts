import { describe, expect, test } from 'vitest';
import { structuredCodec, table } from '../../../src/index.js';
import { keysOf } from '../support.js';
import type { Db, Row } from '../support.js';
import { add, count, rows, startRows } from './support.js';

const withTables = (...names: string[]) => ({ tables: Object.fromEntries(names.map((name) => [name, table()])) });
const custom = () => ({
  encode: (value: unknown) => new TextEncoder().encode(JSON.stringify(value)),
  decode: (bytes: Uint8Array) => JSON.parse(new TextDecoder().decode(bytes)),
});

test("a member uses its own indexes, and only the leader's can reject a row", async () => {
  const t = await startRows();
  const [old, [id]] = [t.leader(), t.followers()];
  const b = table<Row>().index('byName', ({ name }) => [name.toLowerCase()]);
  await t.restart(id, rows({ tables: { a: table(), b } }));
  await t.propose(old, (db) => [{ name: 'Z' }, {}, { name: 'a' }].forEach((row, n) => db.b.set(`k${n}`, row)));
  const byName = (db: Db) => keysOf(db.b.list({ index: 'byName', limit: 9 }));
  await expect(t.read(id, byName)).rejects.toThrow('the index cannot hold b["k1"]');
  expect(await t.readAll((db) => db.b.get('k1'))).toEqual([{}, {}, {}]);
  expect(t.logged('index_failed').map((line) => line.id)).toEqual([id]);
  await t.lead(id);
  await expect(t.propose(old, (db) => db.b.set('k3', {}))).rejects.toThrow('cannot add b["k3"] to the index byName');
  await t.propose(old, (db) => db.b.delete('k1'));
  expect(await t.read(id, byName)).toEqual(['k2', 'k0']);
});

describe('a table that a release lacks', () => {
  const [before, after] = [rows(withTables('a')), rows(withTables('a', 'b'))];
  const keep = (db: Db) => void db.b.set('x', { n: 1, text: 'unchanged' });

  test('keeps its rows through changes, snapshots, a rollback and a migration', async () => {
    const t = await startRows(before);
    await t.restart('1', after);
    await t.lead('1');
    await t.propose('1', keep);
    await t.propose('1', (db) => db.b.get('x').n++);
    await t.expectHealthy();
    expect(
      t
        .logged('table_unknown')
        .map(({ id }) => id)
        .sort(),
    ).toEqual(['2', '3']);
    await t.deploy(before);
    const v2 = (...names: string[]) =>
      rows({ version: 2, previous: before, migrate: { a: (row: Row) => row }, ...withTables(...names) });
    await t.deploy(v2('a'));
    expect(t.node('1').status().stateMachineVersion?.active).toBe(2);
    await t.deploy(v2('a', 'b'));
    expect(await t.readAll((db) => db.b.get('x'))).toEqual(
      Array.from({ length: 3 }, () => ({ n: 2, text: 'unchanged' })),
    );
    expect(t.node('2').status().tables).toContainEqual({ name: 'b', rows: 1 });
    await t.expectHealthy();
  });

  test('prevents a switch to a version that logs commands, whose snapshots could not hold it', async () => {
    const t = await startRows(after, ['1']);
    await t.propose('1', keep);
    const next = rows({ version: 2, previous: before, replicate: 'commands', ...withTables('a') });
    await expect(t.restart('1', next)).rejects.toThrow('cannot migrate the table b to version 2: it has rows');
  });

  test.each([
    ['a sole voter after a crash', ['1'], { isCrash: true }],
    ['a sole voter after a clean stop', ['1'], {}],
    ['a follower', ['1', '2', '3'], {}],
    ['an empty member', ['1', '2', '3'], { isWiped: true }],
  ])('stops %s each time if its release also adds a table', async (_, ids, how) => {
    const t = await startRows(after, ids);
    await t.propose('1', keep);
    for (const start of [1, 2]) {
      await t.restart('1', rows(withTables('a', 'renamed')), start === 1 ? how : {});
      expect(t.logged('node_failed')).toHaveLength(start);
    }
    expect(t.errors().at(-1)).toContain('removes the table b, which has rows, and adds the table renamed');
    await t.restart('1', after);
    expect(await t.read('1', (db) => db.b.get('x').n)).toBe(1);
  });

  test('does not stop a later release because a member is down with the release that had it', async () => {
    const t = await startRows(after);
    await t.propose('1', keep);
    await t.stop('3');
    for (const next of [before, rows(withTables('a', 'ab'))]) for (const id of ['1', '2']) await t.restart(id, next);
    expect(await t.propose('1', add)).toBe(1);
    expect(t.logged('node_failed')).toEqual([]);
  });

  test('does not prevent the rollback to a release whose previous version has a dropped table', async () => {
    const t = await startRows(rows(withTables('a', 'ab')), ['1']);
    const previous = rows(withTables('a', 'ab'));
    const dropping = rows({ version: 2, previous, migrate: { ab: 'drop' }, ...withTables('a') });
    await t.restart('1', dropping);
    await t.restart('1', rows({ version: 2, ...withTables('a', 'b') }));
    await t.propose('1', keep);
    await t.restart('1', dropping);
    expect(t.logged('node_failed')).toEqual([]);
  });

  test.each([
    [['a', 'renamed'], 'the backup has rows of the table b, which this release lacks, and none of the table renamed'],
    [['a'], undefined],
  ])('in a backup is refused only if it may have been renamed: %s', async (names, message) => {
    const t = await startRows(after, ['1']);
    await t.propose('1', (db) => void [keep(db), add(db)]);
    const chunks: Uint8Array[] = [];
    await t.run(
      (async () => {
        for await (const chunk of t.node('1').backup()) chunks.push(chunk);
      })(),
    );
    const restoreFrom = async function* () {
      yield* chunks;
    };
    await t.restart('1', rows(withTables(...names)), { isWiped: true, own: { restoreFrom } });
    if (message === undefined) expect(await t.read('1', count)).toBe(1);
    else expect(t.logged('node_failed')).toMatchObject([{ message: expect.stringContaining(message) }]);
  });

  test('may be replaced while it is empty, and after a version has dropped it', async () => {
    const t = await startRows(after, ['1']);
    const renamed = rows(withTables('a', 'ab'));
    await t.restart('1', renamed);
    await t.propose('1', (db) => void db.ab.set('x', {}));
    await t.restart('1', rows({ version: 2, previous: renamed, migrate: { ab: 'drop' }, ...withTables('a') }));
    await t.restart('1', rows({ version: 2, ...withTables('a', 'b') }));
    expect(await t.propose('1', add)).toBe(1);
    expect(t.errors()).toEqual([]);
  });
});

describe('a version', () => {
  const edits = [
    [{}, { replicate: 'commands' }, "was released with replicate: 'rows' and no codec; keep that"],
    [{ replicate: 'commands' }, {}, 'logs commands in this cluster'],
    [{}, { codec: structuredCodec() }, "was released with replicate: 'rows' and no codec"],
    [
      { codec: structuredCodec() },
      { codec: custom() },
      "was released with replicate: 'rows' and codec: structuredCodec()",
    ],
  ] as const;

  describe.each(['log', 'snapshot'])('in the %s', (where) => {
    test.each(edits)('refuses a release with another mode or codec (%#)', async (released, edited, message) => {
      const t = await startRows(rows(released), ['1']);
      for (const _ of [1, 2]) await t.propose('1', add);
      if (where === 'snapshot') await t.run(t.node('1').snapshot());
      await expect(t.restart('1', rows(edited), { isCrash: true })).rejects.toThrow(
        `version 1 of the definition ${message}`,
      );
      await t.restart('1', rows(released));
      expect(await t.read('1', count)).toBe(2);
    });
  });

  test('refuses an unknown mode', () => {
    expect(() => rows({ replicate: 'row' })).toThrow(/replicate.*'rows' or 'commands'/);
  });

  test('with a custom codec logs whole rows, and needs a codec that can hold an entry', async () => {
    const t = await startRows(rows({ codec: custom() }));
    await t.propose('1', (db) => void db.a.set('n', { n: 0, text: 'unchanged' }));
    expect(await t.propose('2', add)).toBe(1);
    expect(t.entries().at(-1).slice(3)).toEqual([{ result: 1 }, 'a/n', [{ n: 1, text: 'unchanged' }]]);
    await t.expectHealthy();
    const lossy = { ...custom(), decode: () => [] };
    expect(() => rows({ codec: lossy })).toThrow('needs a codec that preserves any JSON value');
  });
});

describe('a custom codec', () => {
  const json = custom();

  test('that preserves a class only at the top level rejects the command', async () => {
    class Cart {
      readonly #items: string[];
      constructor(items: string[]) {
        this.#items = items;
      }
      get items() {
        return this.#items;
      }
    }
    const revive = (value: Row) => (value?.$cart ? new Cart(value.$cart) : value);
    const codec = {
      encode: (value: unknown) => json.encode(value instanceof Cart ? { $cart: value.items } : value),
      decode: (bytes: Uint8Array) => revive(json.decode(bytes)),
    };
    const t = await startRows(rows({ codec }));
    await expect(t.propose('1', (db) => void db.a.set('x', new Cart(['book'])))).rejects.toThrow(
      'cannot log the changes',
    );
    await expect(t.propose('1', () => new Cart(['book']))).rejects.toThrow('cannot log the result of run');
    expect(await t.propose('2', (db) => db.a.get('x') ?? null)).toBe(null);
  });

  test.each<[string, (text: string) => unknown]>([
    ['a date', (text) => new Date(text.slice(-10))],
    ['another string', (text) => text.replaceAll('-', '')],
  ])('that turns a key into %s rejects the command', async (_, revive) => {
    const reviver = (_key: string, value: unknown) =>
      typeof value === 'string' && /\d{4}-\d\d-\d\d$/.test(value) ? revive(value) : value;
    const decode = (bytes: Uint8Array) => JSON.parse(new TextDecoder().decode(bytes), reviver);
    const t = await startRows(rows({ codec: { ...json, decode } }));
    await expect(t.propose('2', (db) => void db.a.set('ada:2030-01-02', { n: 1 }))).rejects.toThrow(
      'the codec changes the key of a["ada:2030-01-02"]',
    );
    await t.propose('2', add);
    expect(await t.readAll((db) => keysOf(db.a.list({ limit: 9 })))).toEqual([['n'], ['n'], ['n']]);
    await t.expectHealthy();
  });

  test.each([
    ['long', 'x'.repeat(300), 'x'.repeat(200)],
    ['not ASCII', 'é', 'only the code of its error'],
  ])('that cannot encode a rejection that is %s does not stop the leader', async (_, text, expected) => {
    function encode(value: unknown) {
      if (JSON.stringify(value).length > 500 || JSON.stringify(value).includes('é'))
        throw new RangeError('unsupported');
      return json.encode(value);
    }
    const t = await startRows(rows({ codec: { ...json, encode } }));
    const reject = () => {
      throw Object.assign(new Error(text), { text });
    };
    await expect(t.propose(t.followers()[0], reject)).rejects.toThrow(expected);
    await t.expectHealthy();
  });
});

describe('a member that replays a switch with an edited migrate', () => {
  const previous = rows();
  const v2 = (by: number) => rows({ version: 2, previous, migrate: { b: (row: Row) => ({ ...row, by }) } });

  async function startEdited(text: string) {
    const t = await startRows(previous, undefined, {
      maxEntryBytes: 3000,
      snapshotThresholdEntries: 0,
      snapshotThresholdBytes: 0,
    });
    await t.propose('1', (db) => void db.b.set('x', { n: 0, text }));
    await t.propose('1', (db) => void (db.b.get('x').text += text));
    await t.deploy(v2(1));
    await t.restart('3', v2(2), { isCrash: true });
    return t;
  }

  test('is reported by the automatic check', async () => {
    const t = await startEdited('short');
    await t.clock.until(() => t.errors().length > 0, 'the check runs', 600_000);
    expect(t.errors()[0]).toMatch(/differ/);
  });

  test.each(['a migration', 'a snapshot'])('gets the whole row when the leader has it from %s', async (origin) => {
    const t = await startEdited('short');
    if (origin === 'a snapshot') await t.run(t.node('1').snapshot()).then(() => t.restart('1', v2(1)));
    await t.lead('1');
    for (const _ of [1, 2]) await t.propose('1', (db) => void db.b.get('x').n++);
    expect(
      t
        .entries()
        .slice(-2)
        .map((entry) => entry[5]),
    ).toEqual([[{ n: 1, text: 'shortshort', by: 1 }], { n: 2 }]);
    expect(await t.readAll((db) => db.b.get('x').by)).toEqual([1, 1, 1]);
  });

  test('stops at a patch of a row that is too large to log whole', async () => {
    const t = await startEdited('x'.repeat(2000));
    await t.lead('1');
    await t.propose('1', (db) => void db.b.get('x').n++);
    await t.clock.advance(500);
    expect(t.logged('node_failed')).toMatchObject([{ id: '3', message: expect.stringContaining('edited migrate') }]);
    expect(await t.read('2', (db) => db.b.get('x').n)).toBe(1);
  });
});
